// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import aQute.bnd.header.Attrs;
import aQute.bnd.header.Parameters;
import aQute.bnd.osgi.Domain;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;

/** A built jar with its manifest. */
record BuiltBundle(String artifactId, Path jar, Domain manifest) {
    /** Surefire runs a module's tests in the module's directory. */
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    /** Returns the jars from all directories {@code bundles/LAYER/NAME}; a directory with only tests has none. */
    static List<BuiltBundle> all() {
        try (Stream<Path> directories = Files.walk(ROOT.resolve("bundles"), 2)) {
            return directories
                    .filter(directory -> Files.exists(directory.resolve("pom.xml")))
                    .filter(directory ->
                            Files.exists(directory.resolve("bnd.bnd")) || Files.exists(directory.resolve("src/main")))
                    .sorted(Comparator.comparing(Path::getFileName))
                    .map(BuiltBundle::of)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static BuiltBundle of(Path directory) {
        var name = directory.getFileName().toString();
        var jar = newest(directory, name);
        return new BuiltBundle(name, jar, domain(jar));
    }

    private static Path newest(Path directory, String name) {
        var target = directory.resolve("target");
        try (Stream<Path> files = Files.isDirectory(target) ? Files.list(target) : Stream.<Path>empty()) {
            return files.filter(file -> file.getFileName().toString().matches(name + "-[0-9].*\\.jar"))
                    .filter(file -> !file.toString().matches(".*-(sources|javadoc|tests)\\.jar"))
                    .max((a, b) ->
                            Long.compare(a.toFile().lastModified(), b.toFile().lastModified()))
                    .orElseThrow(() -> new IllegalStateException(target + " has no jar: run ./mvnw package first"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Domain domain(Path jar) {
        try {
            return Domain.domain(jar.toFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String header(String name) {
        return Optional.ofNullable(manifest.get(name)).orElse("");
    }

    Map<String, String> headers() {
        var headers = new TreeMap<String, String>();
        manifest.forEach(name -> headers.put(name, header(name)));
        return headers;
    }

    Parameters parameters(String name) {
        return manifest.getParameters(name);
    }

    /**
     * Returns the clauses of one namespace in Require-Capability or Provide-Capability; bnd marks repeated keys with a
     * tilde.
     */
    List<Attrs> capabilities(String header, String namespace) {
        return parameters(header).entrySet().stream()
                .filter(clause -> clause.getKey().replace("~", "").equals(namespace))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns the entries whose name has this suffix, with their content. */
    Map<String, byte[]> entries(String end) {
        var found = new TreeMap<String, byte[]>();
        try (var file = new JarFile(jar.toFile())) {
            for (var entries = file.entries(); entries.hasMoreElements(); ) {
                ZipEntry entry = entries.nextElement();
                if (entry.getName().endsWith(end)) {
                    try (InputStream in = file.getInputStream(entry)) {
                        found.put(entry.getName(), in.readAllBytes());
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found;
    }

    @Override
    public String toString() {
        return artifactId;
    }
}
