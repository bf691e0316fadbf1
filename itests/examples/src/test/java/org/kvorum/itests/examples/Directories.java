// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.stream.Stream;

/** Copies of directories. */
final class Directories {
    private Directories() {}

    /** Replaces the target by a copy of the source, without files from builds and starts. */
    static Path copy(Path source, Path target) throws IOException {
        delete(target);
        Files.createDirectories(target.getParent());
        Files.copy(source, target, StandardCopyOption.COPY_ATTRIBUTES);
        // These are not even listed, because running members change the cache.
        try (var children =
                Files.newDirectoryStream(source, child -> !child.endsWith("target") && !child.endsWith("cache"))) {
            for (var child : children) {
                for (var path : listed(child)) {
                    Files.copy(path, target.resolve(source.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
        return target;
    }

    static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            for (var path :
                    listed(directory).stream().sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private static java.util.List<Path> listed(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.toList();
        }
    }
}
