// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.env.sim.DiskStep;

/** Members on disks with the rules of Windows. */
final class WindowsSimTest {
    /** The database is replaced in two steps. The member is killed between them, or not at all. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotReplacesTheOpenDatabase(boolean killed) {
        var scenario = Mixture.faults()
                .and(Scenario.MEMBERS, 3)
                .and(Scenario.PRE_VOTE, true)
                .and(Scenario.DURABLE_ENGINE, true)
                .and(Scenario.SNAPSHOT_COUNT, 15)
                .and(Scenario.CATCH_UP_ENTRIES, 1)
                .and(Scenario.SEGMENT_BYTES, 8 << 10)
                .of(1);
        var cluster = new ScriptedCluster(
                scenario, Sabotage.NONE, machine -> machine.environment().disk().useWindowsRules());
        var leader = cluster.leader();
        var late = cluster.machines().stream()
                .filter(machine -> !machine.equals(cluster.machineOf(leader)))
                .findFirst()
                .orElseThrow();
        cluster.kill(late);
        cluster.runFor(Duration.ofSeconds(3));
        for (int i = 0; i < 200; i++) {
            assertThat(cluster.succeeds(ScriptedCluster.put(leader, "k" + i, 200)))
                    .isTrue();
        }
        assertThat(late.start()).isEmpty();
        if (killed) {
            var disk = late.environment().disk();
            disk.setHook((step, path) -> {
                if (step == DiskStep.RENAME && disk.files().stream().noneMatch(file -> file.endsWith("db"))) {
                    disk.killProcess();
                }
            });
            cluster.runFor(Duration.ofSeconds(10));
            assertThat(disk.files()).noneMatch(file -> file.endsWith("db"));
            disk.clearHook();
            cluster.kill(late);
            assertThat(late.start()).isEmpty();
        }
        cluster.runFor(Duration.ofSeconds(10));

        cluster.check();
        assertThat(cluster.members())
                .hasSize(3)
                .extracting(member -> member.keys().hashKv(0))
                .containsOnly(leader.keys().hashKv(0));
    }
}
