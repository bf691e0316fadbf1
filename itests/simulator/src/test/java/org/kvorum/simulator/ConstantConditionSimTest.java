// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Command;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.PutRequest;

/**
 * Under a constant condition, the number of leadership transfers is bounded, a catch-up ends, and abandoned leases
 * expire. {@code -Dkvorum.seeds} runs more conditions.
 */
@Tag("full")
final class ConstantConditionSimTest {
    private static final int VALUE_BYTES = 50_000;
    private static final int VALUES = 40;

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("kvorum.seeds", 2));
    }

    private static ScriptedCluster start(long seed, int snapshotCount) {
        var scenario = Mixture.faults()
                .and(Scenario.PRE_VOTE, true)
                .and(Scenario.AUTO_REPAIR, false)
                .and(Scenario.SCRUB_INTERVAL, Duration.ZERO)
                .and(Scenario.SNAPSHOT_COUNT, snapshotCount)
                .and(Scenario.CATCH_UP_ENTRIES, snapshotCount)
                .and(Scenario.SEGMENT_BYTES, 1 << 20)
                .and(Scenario.QUOTA_BYTES, 0)
                .and(Scenario.SMALL_HEAP, false)
                .and(Scenario.STRICT_RECONFIG, false)
                .of(seed);
        return new ScriptedCluster(
                scenario, Sabotage.NONE, machine -> machine.environment().showStallsInClocks());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void linksOfALearnerMoveNothing(long seed) {
        var cluster = start(seed, 10_000);
        var learner = startLearner(cluster).name();
        cluster.await(() -> cluster.members().size() == 4);
        var dice = new Dice(seed, "loss");
        assertLeaseExpires(cluster, 35, () -> {
            // Heavy loss shows as connections that are down for seconds, each at other times.
            for (var voter : cluster.machines()) {
                if (dice.chance(0.1)) {
                    cluster.network().cut(voter.name(), learner);
                } else if (dice.chance(0.1)) {
                    cluster.network().join(voter.name(), learner);
                }
            }
        });
        assertThat(transfers(cluster)).isZero();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void equalLossOnAllLinksSettles(long seed) {
        var cluster = start(seed, 10_000);
        double loss = new Dice(seed, "loss").oneOf(List.of(0.01, 0.02, 0.04));
        cluster.machines()
                .forEach(from ->
                        cluster.machines().forEach(to -> cluster.network().losePackets(from.name(), to.name(), loss)));
        assertLeaseExpires(cluster, 300, () -> {});
        assertThat(transfers(cluster)).isLessThanOrEqualTo(8);
    }

    @Test
    void healthyMembersGetRepairReportsWithoutPolling() {
        var cluster = new ScriptedCluster(1, 0, true);
        cluster.runFor(Duration.ofSeconds(10));
        long before = cluster.network().inspections;
        cluster.runFor(Duration.ofSeconds(10));

        assertThat(cluster.network().inspections).isEqualTo(before);
        assertThat(cluster.members())
                .hasSize(3)
                .allMatch(member -> member.diagnostics().repairs().reports().size() == 3);
    }

    /** The load of a leader fills its uplink, or slows its disk. */
    @ParameterizedTest
    @MethodSource("seeds")
    void faultThatFollowsTheLeaderMovesItOnce(long seed) {
        var cluster = start(seed, 10_000);
        assertLeaseExpires(cluster, 90, () -> {
            var leader = cluster.machineOf(cluster.leader());
            cluster.network().heal();
            for (var machine : cluster.machines()) {
                if (seed % 2 == 0) {
                    // A leader whose log makes no progress for an election timeout leaves outside of the budget.
                    machine.disk().slow(machine == leader ? 200 : 1);
                } else {
                    cluster.network().losePackets(leader.name(), machine.name(), 0.15);
                }
            }
        });
        assertThat(transfers(cluster)).isEqualTo(1);
    }

    /** From a snapshot, or from the log. */
    @ParameterizedTest
    @MethodSource("seeds")
    void learnerCatchesUpAtTheSpeedOfTheUplink(long seed) {
        var dice = new Dice(seed, "uplink");
        var cluster = start(seed, seed % 2 == 0 ? 15 : 10_000);
        fill(cluster);
        int seconds = dice.oneOf(List.of(15, 25, 40));
        cluster.network().limitUplinks(VALUES * VALUE_BYTES / seconds, dice.millis(150, 300));
        var learner = startLearner(cluster);
        cluster.runFor(Duration.ofSeconds(seconds * 3L / 2 + 15));
        assertThat(transfers(cluster)).isZero();
        assertThat(learner.member().orElseThrow().keys().count()).isEqualTo(VALUES);
    }

    /** Each round of reads has a heartbeat, whose response lets the leader probe again. */
    @ParameterizedTest
    @MethodSource("seeds")
    void restartedFollowerReceivesItsBacklogAboutOnce(long seed) {
        var dice = new Dice(seed, "backlog");
        var cluster = start(seed, 10_000);
        var leader = cluster.leader();
        var follower = cluster.machines().stream()
                .filter(machine -> machine != cluster.machineOf(leader))
                .findFirst()
                .orElseThrow();
        cluster.kill(follower);
        fill(cluster);
        long before = cluster.network().bytesTo(follower.name());
        assertThat(follower.start()).isEmpty();
        follower.stallLoop("kvorum-wal", dice.millis(1000, 2000));
        for (int read = 0; read < 300; read++) {
            var unused = leader.linearizableRead();
            cluster.runFor(Duration.ofMillis(10));
        }
        cluster.await(() -> follower.process().orElseThrow().keys().count() == VALUES);
        assertThat(cluster.network().bytesTo(follower.name()) - before).isLessThan(2L * VALUES * VALUE_BYTES);
    }

    private static Machine startLearner(ScriptedCluster cluster) {
        var learner = cluster.addLearner();
        assertThat(learner.start()).isEmpty();
        return learner;
    }

    private static void fill(ScriptedCluster cluster) {
        for (int i = 0; i < VALUES; i++) {
            assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), "key" + i, VALUE_BYTES)))
                    .isTrue();
        }
        cluster.runFor(Duration.ofSeconds(5));
    }

    /** Writes for some seconds. Each new leader resets the TTL of the lease. */
    private static void assertLeaseExpires(ScriptedCluster cluster, int seconds, Runnable condition) {
        var leased = new PutRequest(Bytes.utf8("leased"), Bytes.EMPTY, 7, false, false, false);
        for (var command : List.<Command>of(new LeaseGrantRequest(30, 7), leased)) {
            assertThat(cluster.succeeds(cluster.leader().propose(command, Caller.process())))
                    .isTrue();
        }
        for (int step = 0; step < 2 * seconds; step++) {
            condition.run();
            var unused = ScriptedCluster.put(cluster.leader(), "key", 10);
            cluster.runFor(Duration.ofMillis(500));
        }
        assertThat(cluster.leader().keys().count())
                .as("the keys after %d transfers", transfers(cluster))
                .isEqualTo(1);
    }

    private static long transfers(ScriptedCluster cluster) {
        return cluster.actions("connectivity") + cluster.actions("loss") + cluster.actions("speed");
    }
}
