// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kvorum.simulator.FaultyDisk.Files;

/** A killed process leaves unsynced writes in the page cache, and the power fails soon after the restart. */
final class PageCacheSimTest {
    private static final int SEEDS = 16;

    @Test
    void databaseSurvivesAnUnsyncedMetaPage() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            var cluster = new ScriptedCluster(seed, 0, false);
            var machine = follower(cluster);
            for (int i = 0; i < 3; i++) {
                commit(cluster);
            }

            // A commit syncs its pages, and then its meta page.
            machine.disk().killAtSync(Files.DATABASE, 1, () -> {});
            writeUntilHalted(cluster, machine);
            cluster.kill(machine);
            assertThat(machine.start()).isEmpty();
            machine.disk().cutPowerAtSync(Files.DATABASE, 0);
            writeUntilHalted(cluster, machine);
            machine.crash();
            cluster.kill(machine);

            assertThat(machine.start()).as("seed %d", seed).isEmpty();
            commit(cluster);
            cluster.await(() -> cluster.members().stream()
                            .filter(member -> member.keys().revision()
                                    == cluster.leader().keys().revision())
                            .count()
                    == 3);
            assertThat(machine.member().orElseThrow().keys().hashKv(0))
                    .isEqualTo(cluster.leader().keys().hashKv(0));
        }
    }

    /** The member does not know these files, as it does not know those of a storage engine from a plugin. */
    @Test
    void startMakesAllFilesAndTheirNamesDurable() throws Exception {
        var cluster = new ScriptedCluster(1, 0, false);
        var machine = follower(cluster);
        var disk = machine.environment().disk();
        var member = Database.FILE.resolveSibling("..").normalize();
        cluster.kill(machine);
        var content = "unsynced".repeat(1000).getBytes(StandardCharsets.UTF_8);
        var files = new ArrayList<Path>();
        for (var name : List.of("wal", "snap", "kvorum", "kvorum/plugin", "kvorum/plugin/nested")) {
            var directory = member.resolve(name);
            disk.createDirectories(directory);
            try (var file = disk.openForWriting(directory.resolve("draft"))) {
                file.write(ByteBuffer.wrap(content), 0);
            }
            disk.rename(directory.resolve("draft"), directory.resolve("state"));
            files.add(directory.resolve("state"));
        }

        assertThat(machine.start()).isEmpty();
        machine.crash();

        assertThat(files).allSatisfy(file -> assertThat(disk.contentOf(file)).isEqualTo(content));
    }

    private static Machine follower(ScriptedCluster cluster) {
        var leader = cluster.machineOf(cluster.leader());
        return cluster.machines().stream()
                .filter(each -> each != leader)
                .findFirst()
                .orElseThrow();
    }

    private static void commit(ScriptedCluster cluster) {
        assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), "key", 500)))
                .isTrue();
        cluster.runFor(Duration.ofMillis(500));
    }

    private static void writeUntilHalted(ScriptedCluster cluster, Machine machine) {
        assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), "key", 500)))
                .isTrue();
        cluster.await(machine.environment().disk()::isHalted);
    }
}
