// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class ContainerCachesTest {
    @TempDir
    private Path directory;

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege.")
    void findsExactlyTheDirectoriesThatACleanStartLoses() throws IOException {
        for (int seed = 0; seed < 60; seed++) {
            var random = new SplittableRandom(seed);
            var root = directory.toRealPath().resolve("seed" + seed);
            var cache = Files.createDirectories(root.resolve("felix-cache"));
            var paths = new ArrayList<>(List.of(cache, Files.createDirectory(cache.resolve("../felix-cache2"))));
            for (int i = 0; i < 8; i++) {
                var path = paths.get(random.nextInt(paths.size())).resolve("n" + i);
                var target = paths.get(random.nextInt(paths.size()));
                paths.add(random.nextBoolean() ? Files.createDirectory(path) : Files.createSymbolicLink(path, target));
            }
            var alias = Files.createSymbolicLink(root.resolve("alias"), Path.of("felix-cache"));
            var properties = List.of(
                            Map.of("karaf.data", alias.toString()),
                            Map.of("org.osgi.framework.storage", relative(cache).toString()),
                            Map.of("felix.cache.rootdir", root.toString()))
                    .get(seed % 3);
            var caches = new ContainerCaches(properties::get);
            var found = new HashMap<Path, Boolean>();
            for (var path : paths) {
                var data = (random.nextBoolean() ? path : relative(path)).resolve("data");
                found.put(data, caches.containing(data).isPresent());
                Files.createDirectories(path.toRealPath().resolve("data"));
            }

            Files.move(cache, root.resolve("deleted"));
            Files.createDirectory(cache);

            found.forEach((data, warned) -> assertThat(warned).as("%s", data).isEqualTo(!Files.exists(data)));
        }
    }

    private static Path relative(Path path) {
        return Path.of("").toAbsolutePath().relativize(path);
    }
}
