// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The distribution of this build, so that the tests use the released jars. */
final class Distribution {
    private static final Path HOME = Path.of("../../distro/target/kvorum");

    private Distribution() {}

    /** Returns the directory with {@code bin, bundle, conf, lib}. */
    static Path home() {
        if (!Files.isDirectory(HOME)) {
            throw new IllegalStateException(HOME.toAbsolutePath().normalize() + " is missing: build distro first");
        }
        return HOME.toAbsolutePath().normalize();
    }

    /** Returns the bundles of a member, sorted by name. */
    static List<Path> bundles() {
        return jars("bundle");
    }

    /** Returns the bundles for operators. */
    static List<Path> platform() {
        return jars("platform");
    }

    /** Returns Felix's bundle with the commands for scripts. */
    static Path gogoShell() {
        return jars("lib/gogo").getFirst();
    }

    /** Returns the bundles of the backup. */
    static List<Path> backup() {
        return jars("backup");
    }

    private static List<Path> jars(String directory) {
        try (var files = Files.list(home().resolve(directory))) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the jar of a bundle. */
    static Path bundle(String symbolicName) {
        return bundles().stream()
                .filter(jar -> symbolicName.equals(symbolicName(jar)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no bundle " + symbolicName + " in " + home()));
    }

    static String symbolicName(Path jar) {
        return header(jar, "Bundle-SymbolicName").split(";", 2)[0];
    }

    static boolean isFragment(Path jar) {
        return !header(jar, "Fragment-Host").isEmpty();
    }

    static String header(Path jar, String name) {
        try (var file = new JarFile(jar.toFile(), false)) {
            Attributes attributes = file.getManifest().getMainAttributes();
            var value = attributes.getValue(name);
            return value == null ? "" : value;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all values of a service property in the distribution, such as the names of all storage engines. */
    static List<String> propertyValues(String property) {
        var pattern = Pattern.compile(
                "<property name=\"" + Pattern.quote(property) + "\" type=\"String\" value=\"([^\"]+)\"");
        var values = new ArrayList<String>();
        for (var jar : bundles()) {
            components(jar).forEach(xml -> pattern.matcher(xml).results().forEach(found -> values.add(found.group(1))));
        }
        return List.copyOf(values);
    }

    /** Returns the jar with the component that has this value of a service property. */
    static Path bringing(String property, String value) {
        return bundles().stream()
                .filter(jar -> components(jar)
                        .anyMatch(xml ->
                                xml.contains("name=\"" + property + "\" type=\"String\" value=\"" + value + "\"")))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no bundle provides " + property + "=" + value));
    }

    private static Stream<String> components(Path jar) {
        var names = header(jar, "Service-Component");
        if (names.isEmpty()) {
            return Stream.of();
        }
        var texts = new ArrayList<String>();
        try (var file = new JarFile(jar.toFile(), false)) {
            for (var name : names.split(",", -1)) {
                var in = file.getInputStream(file.getJarEntry(name.strip()));
                texts.add(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return texts.stream();
    }
}
