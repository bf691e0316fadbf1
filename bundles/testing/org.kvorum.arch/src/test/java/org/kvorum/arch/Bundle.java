// SPDX-License-Identifier: Apache-2.0
package org.kvorum.arch;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A directory {@code bundles/LAYER/NAME} that is part of the build. */
record Bundle(Path directory) {
    /** Surefire runs the tests of a module in the module's directory. */
    static final Path ALL = Path.of("../..").toAbsolutePath().normalize();

    static List<Bundle> all() {
        try (Stream<Path> directories = Files.walk(ALL, 2)) {
            return directories
                    .filter(directory -> !directory.equals(ALL) && Files.exists(directory.resolve("pom.xml")))
                    .sorted()
                    .map(Bundle::new)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Bundle named(String name) {
        return all().stream()
                .filter(bundle -> bundle.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the bundle of a package: the bundle with the longest name that is a prefix of the package name. */
    static Optional<String> owner(List<String> names, String packageName) {
        return names.stream()
                .filter(name -> (packageName + ".").startsWith(name + "."))
                .max((a, b) -> Integer.compare(a.length(), b.length()));
    }

    String name() {
        return directory.getFileName().toString();
    }

    String layer() {
        return requireNonNull(directory.getParent()).getFileName().toString();
    }

    /** Returns the sources of the jar. Tests are not included, because they may use anything. */
    List<SourceFile> sources() {
        Path main = main();
        if (!Files.isDirectory(main)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(main)) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .sorted()
                    .map(SourceFile::read)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Path main() {
        return directory.resolve("src/main/java");
    }
}
