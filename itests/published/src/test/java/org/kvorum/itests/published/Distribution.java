// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The directory assembled by {@code distro}, and the archives made from it. */
final class Distribution {
    static final Path TARGET = BuiltBundle.ROOT.resolve("distro/target");
    static final Path HOME = TARGET.resolve("kvorum");

    private Distribution() {}

    /** Returns the bundles of the distribution, sorted by name. */
    static List<Path> bundles() {
        return files(HOME.resolve("bundle"), ".jar");
    }

    /** Returns the bundles for operators. */
    static List<Path> platform() {
        return files(HOME.resolve("platform"), ".jar");
    }

    /** Returns the bundles that only a member with a backup installs. */
    static List<Path> backup() {
        return files(HOME.resolve("backup"), ".jar");
    }

    /** Returns the fragments that replace those for x86-64 on ARM64. */
    static List<Path> aarch64() {
        return files(HOME.resolve("lib/aarch64"), ".jar");
    }

    /** Returns the only file with this suffix, from the last build. */
    static Path packed(String end) {
        var found = files(TARGET, end);
        if (found.size() != 1) {
            throw new IllegalStateException(TARGET + " has " + found + " and not one " + end
                    + ": run ./mvnw -pl distro,distro/image clean verify first");
        }
        return found.get(0);
    }

    private static List<Path> files(Path directory, String end) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(end)).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
