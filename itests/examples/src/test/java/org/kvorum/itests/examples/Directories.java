// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Stream;

/** Copies of directories. */
final class Directories {
    private Directories() {}

    /** Replaces the target by a copy of the source, without files from builds and starts. */
    static Path copy(Path source, Path target) throws IOException {
        delete(target);
        Files.createDirectories(target.getParent());
        for (var path : listed(source)) {
            var below = source.relativize(path);
            if (!Set.of("target", "cache").contains(below.getName(0).toString())) {
                Files.copy(path, target.resolve(below), StandardCopyOption.COPY_ATTRIBUTES);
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
