// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/**
 * Checks the versions of the libraries that the build tool of an application has selected. A wrong one would fail only
 * when a request needs it. The check reads a few small files, and loads no class of a library.
 */
final class Libraries {
    private static final String ADVICE = """
            Replace org.kvorum.embed with org.kvorum.embed.shaded, which needs only SLF4J 2. Or make this the first entry
            in <dependencyManagement> of your POM, before any other BOM:
              <dependency>
                <groupId>org.kvorum</groupId>
                <artifactId>kvorum-bom</artifactId>
                <version>VERSION</version>
                <type>pom</type>
                <scope>import</scope>
              </dependency>
            If your POM or its parent sets the version of one of these libraries, raise it in your POM.
            `mvn dependency:tree -Dverbose` shows where a version comes from.""";

    /** Relocation rewrites these constants, but not {@code libraries.txt}. So a relocated library is not checked. */
    private static final List<String> PACKAGES =
            List.of("io.netty.", "com.google.protobuf.", "com.google.gson.", "org.slf4j.");

    /** Found once, because the libraries of a class loader stay the same. */
    private static final String OWN_PROBLEMS = problems(Libraries.class.getClassLoader());

    private Libraries() {}

    /**
     * Checks the libraries that Kvorum runs with.
     *
     * @throws KvorumServerException with all libraries that are missing or too old, and what to do
     */
    static void check() {
        if (!OWN_PROBLEMS.isEmpty()) {
            throw new KvorumServerException(OWN_PROBLEMS);
        }
    }

    /** Returns the error message; empty if the libraries of the class loader are compatible. */
    static String problems(ClassLoader loader) {
        var problems = new LinkedHashMap<String, String>();
        var lines = text("libraries.txt")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .toList();
        for (var line : lines.subList(1, lines.size())) {
            var words = line.split(" ", -1);
            var problem = new Library(words[0], words[1], words[2], words[3]).problem(loader);
            if (problem != null && PACKAGES.stream().anyMatch(words[3]::startsWith)) {
                problems.putIfAbsent(words[0], "  " + words[0] + " " + problem + "; Kvorum needs " + words[2]);
            }
        }
        return problems.isEmpty()
                ? ""
                : "Kvorum cannot run with these libraries:\n" + String.join("\n", problems.values()) + "\n"
                        + ADVICE.replace("VERSION", lines.get(0));
    }

    private static String text(String resource) {
        try (var in = Objects.requireNonNull(Libraries.class.getResourceAsStream(resource), resource)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw KvorumServerException.of(e);
        }
    }

    /** Compares the first three numbers of two versions, such as {@code 4.2.9.Final} and {@code 4.2.22.Final}. */
    private static boolean isOlder(String version, String other) {
        return Arrays.compare(numbers(version), numbers(other)) < 0;
    }

    private static int[] numbers(String version) {
        var numbers = new int[3];
        for (int i = 0, at = 0; i < version.length() && at < numbers.length; i++) {
            int digit = Character.digit(version.charAt(i), 10);
            if (digit < 0) {
                at++;
            } else {
                numbers[at] = numbers[at] * 10 + digit;
            }
        }
        return numbers;
    }

    /** A line of {@code libraries.txt}. */
    private record Library(String artifact, String module, String oldest, String className) {
        @Nullable
        String problem(ClassLoader loader) {
            var path = className.replace('.', '/') + ".class";
            var found = loader.getResource(path);
            if (found == null) {
                // Modules may have several class loaders, and the JVM reports a missing one itself.
                return Libraries.class.getModule().isNamed() ? null : "is missing or too old";
            }
            try {
                var url = found.toString();
                var version =
                        url.endsWith(path) ? version(found, url.substring(0, url.length() - path.length())) : null;
                return version != null && isOlder(version, oldest) ? "is " + version : null;
            } catch (IOException e) {
                throw new KvorumServerException("cannot read the version of " + found + ": " + e, e);
            }
        }

        /** Returns the version that the jar of a class declares, if any. */
        private @Nullable String version(URL found, String jar) throws IOException {
            try (var in = open(found, jar + "META-INF/MANIFEST.MF")) {
                var headers = new Manifest(in).getMainAttributes();
                var name = headers.getValue("Bundle-SymbolicName");
                if (name != null && name.startsWith(module)) {
                    return headers.getValue("Bundle-Version");
                }
                name = headers.getValue("Automatic-Module-Name");
                if (name != null && name.startsWith(module)) {
                    return headers.getValue("Implementation-Version");
                }
            }
            // The manifest is that of an application which has all classes in one jar.
            try (var in = open(found, jar + "META-INF/maven/" + artifact.replace(':', '/') + "/pom.properties")) {
                var properties = new Properties();
                properties.load(in);
                return properties.getProperty("version");
            }
        }

        /** Opens a file with the protocol handler of a class. A missing file is empty. */
        @SuppressWarnings("deprecation") // no other method keeps the handler of a URL
        private static InputStream open(URL found, String url) throws IOException {
            try {
                return new URL(found, url).openStream();
            } catch (FileNotFoundException | NoSuchFileException missing) {
                return InputStream.nullInputStream();
            }
        }
    }
}
