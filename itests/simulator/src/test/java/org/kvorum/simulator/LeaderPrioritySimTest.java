// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.auth.Caller;

/** Clusters of three with {@code --leader-priority}, under a steady load of writes. */
@Tag("full")
final class LeaderPrioritySimTest {

    @SuppressWarnings("NullAway.Init")
    private ScriptedCluster cluster;

    private void start(boolean autoRepair, String priorities) {
        var each = List.of(priorities.split(" ", -1)).iterator();
        var scenario = Mixture.faults()
                .and(Scenario.AUTO_REPAIR, autoRepair)
                .and(Scenario.MEMBERS, 3)
                .of(1);
        cluster = new ScriptedCluster(scenario, Sabotage.NONE, machine -> {
            machine.setOwnFlags("--leader-priority=" + each.next());
            machine.environment().showStallsInClocks();
        });
    }

    @ParameterizedTest
    @CsvSource({"2 1 1, 1, 0", "1 1 9, 0, 2", "3 2 0, 2, 0", "1 2 3, 0, 2", "0 0 1, 0, 2", "2 3 1, 0, 1"})
    void theHighestPriorityLeadsAfterOneTransfer(String priorities, int first, int best) {
        start(false, priorities);
        lead(first);
        long term = cluster.leader().term();
        write(60);
        assertThat(leader()).isEqualTo(best);
        assertThat(cluster.leader().term()).isEqualTo(term + 1);
    }

    @ParameterizedTest
    @CsvSource({"1 1 1", "0 0 0", "5 5 5", "2 2 0"})
    void equalPrioritiesCauseNoTransfer(String priorities) {
        start(true, priorities);
        lead(1);
        long term = cluster.leader().term();
        write(30);
        assertThat(cluster.leader().term()).isEqualTo(term);
    }

    @Test
    void priorityZeroLeadsOnlyWhileNoOtherMemberCan() {
        start(false, "1 1 0");
        lead(2);
        cluster.kill(machine(0));
        machine(1)
                .environment()
                .setTaskTime(loop ->
                        loop.equals("kvorum-apply") ? Duration.ofSeconds(30).toNanos() : 0);
        write(20);
        assertThat(leader()).isEqualTo(2);
        assertThat(machine(0).start()).isEmpty();
        write(10);
        assertThat(leader()).isEqualTo(0);
    }

    @Test
    void aMemberThatLagsDoesNotGetTheLeadership() {
        start(false, "2 1 1");
        lead(1);
        long term = cluster.leader().term();
        machine(0)
                .environment()
                .setTaskTime(loop ->
                        loop.equals("kvorum-apply") ? Duration.ofSeconds(2).toNanos() : 0);
        write(30);
        assertThat(cluster.leader().term()).isEqualTo(term);
        machine(0).environment().setTaskTime(loop -> 0);
        write(15);
        assertThat(leader()).isEqualTo(0);
    }

    @Test
    void aMemberThatKeepsCrashingStopsTakingTheLeadership() {
        start(false, "2 1 1");
        int led = 0;
        for (int run = 0; run < 8; run++) {
            write(18);
            led += leader() == 0 ? 1 : 0;
            cluster.kill(machine(0));
            write(3);
            assertThat(machine(0).start()).isEmpty();
        }
        assertThat(led).isBetween(1, 3);
        write(60);
        assertThat(leader()).isEqualTo(0);
    }

    @Test
    void aPreferredMemberWithASlowDiskDoesNotTakeTheLeadershipBack() {
        start(true, "2 1 1");
        lead(0);
        machine(0).disk().slow(250);
        write(8);
        assertThat(leader()).isNotEqualTo(0);
        long term = cluster.leader().term();
        write(20);
        assertThat(cluster.leader().term()).isEqualTo(term);
        machine(0).heal();
        write(30);
        assertThat(leader()).isEqualTo(0);
    }

    private Machine machine(int index) {
        return cluster.machines().get(index);
    }

    private int leader() {
        return cluster.machines().indexOf(cluster.machineOf(cluster.leader()));
    }

    private void lead(int index) {
        assertThat(cluster.succeeds(
                        cluster.leader().maintenance().moveLeader(machine(index).lastId(), Caller.process())))
                .isTrue();
    }

    private void write(int seconds) {
        for (int i = 0; i < seconds * 5; i++) {
            var unused = ScriptedCluster.put(cluster.leader(), "key", 10);
            cluster.runFor(Duration.ofMillis(200));
        }
    }
}
