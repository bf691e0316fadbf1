// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.member.KvorumMember;

/** Slows down members, but never so much that they stall. */
final class SlowLeaderSimTest {
    /** A sync then takes from 125 to 500 ms. */
    private static final int SLOW = 250;

    private final ScriptedCluster cluster = new ScriptedCluster(1, 0, false);
    private final KvorumMember first = cluster.leader();

    @BeforeEach
    void timeTheDisks() {
        cluster.machines().forEach(machine -> machine.environment().showStallsInClocks());
    }

    @ParameterizedTest
    @CsvSource({"250, 50", "250, 1000", "1000, 50", "1000, 1000"})
    void aLeaderWithASlowDiskHandsOverOnce(int slowness, int writeMillis) {
        write(2, writeMillis);
        cluster.machineOf(first).disk().slow(slowness);
        write(5, writeMillis);
        assertHandedOverOnce();
    }

    @Test
    void aLeaderWithASlowApplierHandsOverOnce() {
        long taskNanos = Duration.ofMillis(400).toNanos();
        cluster.machineOf(first).environment().setTaskTime(loop -> loop.equals("kvorum-apply") ? taskNanos : 0);
        write(5, 50);
        assertHandedOverOnce();
    }

    @Test
    void theSuccessorIsTheFastOne() {
        var fast = cluster.members().stream()
                .filter(each -> !each.isLeader())
                .findFirst()
                .orElseThrow();
        cluster.machines().forEach(machine -> machine.disk().slow(SLOW));
        cluster.machineOf(fast).disk().slow(1);
        write(5, 200);
        assertThat(cluster.leader()).isEqualTo(fast);
    }

    @Test
    void nobodyHandsOverIfAllAreSlow() {
        long term = first.term();
        cluster.machines().forEach(machine -> machine.disk().slow(SLOW));
        write(30, 200);
        assertThat(first.term()).isEqualTo(term);
    }

    @Test
    void aShortSlownessIsTolerated() {
        long term = first.term();
        cluster.machineOf(first).disk().slow(SLOW);
        write(1, 200);
        cluster.machineOf(first).disk().slow(1);
        write(5, 200);
        assertThat(first.term()).isEqualTo(term);
    }

    private void assertHandedOverOnce() {
        assertThat(first.isLeader()).isFalse();
        long term = cluster.leader().term();
        cluster.machineOf(first).heal();
        write(10, 500);
        assertThat(cluster.leader().term()).isEqualTo(term);
    }

    private void write(int seconds, int intervalMillis) {
        for (int millis = 0; millis < seconds * 1000; millis += intervalMillis) {
            var unused = ScriptedCluster.put(first, "key", 10);
            cluster.runFor(Duration.ofMillis(intervalMillis));
        }
    }
}
