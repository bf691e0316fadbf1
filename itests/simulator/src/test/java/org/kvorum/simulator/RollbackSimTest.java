// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without {@code --auto-repair}, members compare their logs too. */
final class RollbackSimTest {
    /** Both histories begin their next term with the same number, so their entries have equal terms and indexes. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void historyOfARolledBackMajorityIsNotMergedIntoTheRealOne(long seed) {
        var cluster = new ScriptedCluster(seed, 0, false);
        var machines = cluster.machines();
        machines.forEach(cluster::kill);
        var earlier = machines.stream().map(Machine::files).toList();
        startAndWrite(cluster, machines, "real", 5);
        machines.forEach(cluster::kill);
        var intact = machines.getLast();
        for (int i = 0; i < 2; i++) {
            machines.get(i).setFiles(earlier.get(i));
        }
        startAndWrite(cluster, machines.subList(0, 2), "wrong", 20);

        intact.setCorrupt(true);
        assertThat(intact.start()).isEmpty();
        cluster.runFor(Duration.ofSeconds(10));

        assertThat(intact.files().values())
                .anyMatch(file -> file.toStringUtf8().contains("real4"))
                .noneMatch(file -> file.toStringUtf8().contains("wrong19"));
        assertThat(intact.isRunning()).isTrue();
        assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), "later", 10)))
                .isTrue();
    }

    private static void startAndWrite(ScriptedCluster cluster, List<Machine> machines, String prefix, int keys) {
        cluster.runFor(Duration.ofSeconds(1));
        machines.forEach(machine -> assertThat(machine.start()).isEmpty());
        for (int i = 0; i < keys; i++) {
            assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), prefix + i, 10)))
                    .isTrue();
        }
        cluster.runFor(Duration.ofSeconds(1));
    }
}
