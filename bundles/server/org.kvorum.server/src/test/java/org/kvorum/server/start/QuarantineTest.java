// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.env.sim.DiskStep;
import org.kvorum.env.sim.PowerFailure;
import org.kvorum.env.sim.Simulation;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.settings.MemberSettings;

final class QuarantineTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theDirectoriesOfTheLauncherStay(boolean all, @TempDir Path directory) throws IOException {
        var settings = new MemberSettings(Map.of("data-dir", directory.toString()));
        var own = settings.ownDirectory();
        for (var name : List.of("config", "shell", "cache-flat-1", "xodus")) {
            Files.writeString(Files.createDirectories(own.resolve(name)).resolve("file"), name);
        }
        var files = new Quarantine(new SystemEnvironment(), new ServerSettings(settings));

        var dir = all ? MemberSettings.ownDirectory(files.moveAll(false)) : files.moveStore(0, false);

        assertThat(dir.resolve("xodus/file")).hasContent("xodus");
        assertThat(own.resolve("xodus")).doesNotExist();
        assertThat(own.resolve("config/file")).hasContent("config");
        assertThat(own.resolve("shell/file")).hasContent("shell");
        assertThat(own.resolve("cache-flat-1/file")).hasContent("cache-flat-1");
    }

    @Test
    void onlyOldCorruptStoresAreDeleted(@TempDir Path directory) throws IOException {
        var settings = new MemberSettings(Map.of("data-dir", directory.toString()));
        var files = new Quarantine(new SystemEnvironment(), new ServerSettings(settings));
        var sets = new ArrayList<Path>();

        for (int i = 0; i < 6; i++) {
            Files.writeString(
                    Files.createDirectories(settings.ownDirectory().resolve("xodus"))
                            .resolve("file"),
                    "data");
            sets.add(i < 2 ? files.moveAll(i == 0) : files.moveStore(0, i == 2));
        }

        assertThat(sets).map(Files::exists).containsExactly(true, true, true, false, true, true);
        assertThat(files.doubtful()).containsExactly(sets.get(0), sets.get(2));
    }

    @Test
    void aWalDirectoryThatIsAMountPointKeepsItsNewestSegmentsUntilAllAreMoved() throws IOException {
        var options = new ServerSettings(new MemberSettings(Map.of("data-dir", "/data", "wal-dir", "/wal")));
        var segments = List.of("1.wal", "2.wal", "3.wal");
        boolean done = false;
        for (int changes = 0; !done; changes++) {
            var environment = new Simulation(changes).newEnvironment("m");
            var disk = environment.disk();
            segments.forEach(name -> disk.setContent(Path.of("/wal", name), new byte[1]));
            disk.setContent(Path.of("/wal/lost+found/other"), new byte[1]);
            disk.setContent(Path.of("/data/member/snap/db"), new byte[1]);
            disk.setHook((step, path) -> {
                if (step == DiskStep.RENAME && path.equals(Path.of("/wal"))) {
                    throw new IOException("Device or resource busy");
                }
            });
            var files = new Quarantine(environment, options);
            disk.cutPowerAfter(changes);

            try {
                files.moveAll(false);
                done = true;
            } catch (PowerFailure e) {
                environment.crash();
                var left = disk.list(Path.of("/wal")).stream()
                        .filter(segments::contains)
                        .toList();
                assertThat(left).isEqualTo(segments.subList(segments.size() - left.size(), segments.size()));
                files.locked(() -> files.moveAll(false));
            }

            assertThat(disk.list(Path.of("/wal"))).containsExactly("lost+found", "quarantine");
            assertThat(disk.files())
                    .filteredOn(path -> path.startsWith("/wal/quarantine"))
                    .hasSameSizeAs(segments);
        }
    }
}
