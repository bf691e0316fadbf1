// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.env.sim.DiskStep;

/** Replication and restarts with a Raft log that is many times as large as its memory budget. */
@Tag("full")
final class LogMemorySimTest {
    private static final int HEAP_BYTES = 4 << 20;
    private static final Duration STALL = Duration.ofSeconds(25);

    enum Obstacle {
        STALLED_APPLY,
        STALLED_WAL,
        STALLED_INSTALLATION,
        RESTART_WITH_BACKLOG,
        STALLED_HASH
    }

    @ParameterizedTest
    @EnumSource
    void followersCatchUpDuringWrites(Obstacle obstacle) {
        run(obstacle, 0);
    }

    @ParameterizedTest
    @EnumSource
    void followersCatchUpWithOtherSeeds(Obstacle obstacle) {
        for (int seed = 1; seed <= 5; seed++) {
            run(obstacle, seed);
        }
    }

    /** The leader may apply the member's publication before it takes the snapshot. */
    @ParameterizedTest
    @ValueSource(ints = {0, 500})
    void aMemberServesSoonAfterItsSnapshot(int snapshotDelayMillis) {
        var cluster = start(1, 3);
        var late = followers(cluster).get(0);
        cluster.kill(late);
        cluster.runFor(Duration.ofSeconds(3));
        write(cluster, new Random(1), HEAP_BYTES / 4);
        assertThat(late.start()).isEmpty();
        late.disk().fail(List.of(DiskStep.RENAME), FaultyDisk.Files.ALL, 1);
        cluster.runFor(Duration.ofMillis(snapshotDelayMillis));
        late.disk().stopFailing();

        cluster.runFor(Duration.ofSeconds(3));

        assertThat(late.process().orElseThrow().joined()).isCompleted();
    }

    private static void run(Obstacle obstacle, int seed) {
        var random = new Random(seed);
        var cluster = start(seed, seed % 2 == 0 ? 3 : 5);
        var leader = cluster.leader();
        long term = leader.status().term();
        var slow = followers(cluster).subList(0, cluster.machines().size() / 2);
        if (obstacle == Obstacle.STALLED_INSTALLATION || obstacle == Obstacle.STALLED_HASH) {
            slow.forEach(cluster::kill);
            cluster.runFor(Duration.ofSeconds(3));
            write(cluster, random, HEAP_BYTES / 4);
            slow.forEach(machine -> assertThat(machine.start()).isEmpty());
        }
        for (var machine : slow) {
            switch (obstacle) {
                case STALLED_APPLY, RESTART_WITH_BACKLOG -> machine.stallLoop("kvorum-apply", STALL);
                case STALLED_WAL -> machine.stallLoop("kvorum-wal", STALL);
                case STALLED_INSTALLATION -> machine.stallLoop("kvorum-background", STALL);
                case STALLED_HASH -> machine.stallLoop("kvorum-jobs", Duration.ofHours(1));
            }
        }
        cluster.runFor(Duration.ofSeconds(1));
        long before = leader.status().appliedIndex();

        write(cluster, random, 2 * HEAP_BYTES);

        if (obstacle != Obstacle.STALLED_HASH) {
            assertThat(Invariants.logOf(leader).evictedBytesAfter(before)).isGreaterThan(HEAP_BYTES / 4);
            for (var machine : slow) {
                var member = machine.process().orElseThrow();
                assertThat(member.leader()).isEqualTo(leader.memberId());
                assertThat(Invariants.logOf(member).durableIndex())
                        .isLessThan(leader.status().appliedIndex());
            }
        }
        if (obstacle == Obstacle.RESTART_WITH_BACKLOG) {
            slow.forEach(cluster::kill);
            slow.forEach(machine -> assertThat(machine.start()).isEmpty());
        } else {
            // No further snapshot is possible, so the entries must come from the WAL.
            cluster.machineOf(leader).stallLoop("kvorum-background", Duration.ofHours(1));
        }
        for (int i = 0; i < 30; i++) {
            write(cluster, random, 1);
            cluster.runFor(Duration.ofSeconds(1));
        }
        assertThat(leader.status().term()).isEqualTo(term);
        assertThat(cluster.members())
                .hasSameSizeAs(cluster.machines())
                .extracting(member -> member.keys().hashKv(0))
                .containsOnly(leader.keys().hashKv(0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theWalShrinksAfterACatchUpWithoutWrites(boolean readable) {
        var cluster = start(1, 3);
        var leader = cluster.leader();
        var machine = cluster.machineOf(leader);
        followers(cluster).get(0).stallLoop("kvorum-wal", STALL);
        write(cluster, new Random(1), 2 * HEAP_BYTES);
        long retained = walFiles(machine);
        machine.disk().fail(List.of(DiskStep.READ), FaultyDisk.Files.LOG, readable ? 0 : 1);

        cluster.runFor(STALL.multipliedBy(4));

        machine.disk().stopFailing();
        assertThat(walFiles(machine)).isLessThan(retained / 3);
        assertThat(cluster.members())
                .hasSize(3)
                .extracting(member -> member.status().appliedIndex())
                .containsOnly(leader.status().appliedIndex());
    }

    private static long walFiles(Machine machine) {
        return machine.files().keySet().stream()
                .filter(path -> path.toString().endsWith(".wal"))
                .count();
    }

    @Test
    void membersRestartWithAWalThatIsLargerThanTheirHeap() {
        var random = new Random(1);
        var cluster = new ScriptedCluster(1, 0, true);
        write(cluster, random, 2 * HEAP_BYTES);
        cluster.runFor(Duration.ofSeconds(1));
        cluster.machines().forEach(cluster::kill);
        for (var machine : cluster.machines()) {
            machine.environment().setHeap(HEAP_BYTES);
            assertThat(machine.start()).isEmpty();
        }

        cluster.check();
        write(cluster, random, 1);
    }

    @Test
    void proposalsThatTimeOutDoNotAccumulateWithoutAQuorum() {
        var cluster = start(1, 3);
        var leader = cluster.leader();
        followers(cluster).forEach(machine -> machine.stallLoop("kvorum-wal", Duration.ofHours(1)));
        long before = Invariants.logOf(leader).durableIndex();
        for (int i = 0; i < 20; i++) {
            assertThat(cluster.succeeds(ScriptedCluster.put(leader, "k", HEAP_BYTES / 20)))
                    .isFalse();
            cluster.check();
        }
        assertThat(Invariants.logOf(leader).durableIndex() - before).isLessThan(5);
    }

    @Test
    void onlyASnapshotThatIsNotReadIsReleased() {
        var cluster = start(1, 1);
        var maintenance = cluster.leader().maintenance();
        var opened = maintenance.snapshot(Caller.process());
        assertThat(cluster.succeeds(opened)).isTrue();
        try (var snapshot = opened.join()) {
            for (int i = 0; i < 3; i++) {
                cluster.runFor(Duration.ofSeconds(55));
                assertThat(snapshot.read(ByteBuffer.allocate(1))).isOne();
            }
            cluster.runFor(Duration.ofSeconds(75));

            assertThat(cluster.succeeds(maintenance.defragment(Caller.process())))
                    .isTrue();
            assertThatThrownBy(() -> snapshot.read(ByteBuffer.allocate(1))).hasMessageContaining("read nothing");
        }
    }

    private static ScriptedCluster start(long seed, int members) {
        var scenario = Mixture.faults()
                .and(Scenario.MEMBERS, members)
                .and(Scenario.PRE_VOTE, true)
                .and(Scenario.SCRUB_INTERVAL, Duration.ZERO)
                .of(seed);
        return new ScriptedCluster(
                scenario, Sabotage.NONE, machine -> machine.environment().setHeap(HEAP_BYTES));
    }

    private static List<Machine> followers(ScriptedCluster cluster) {
        var leader = cluster.machineOf(cluster.leader());
        return cluster.machines().stream()
                .filter(machine -> !machine.equals(leader))
                .toList();
    }

    /** Writes values from one byte to more than the budget of the log. */
    private static void write(ScriptedCluster cluster, Random random, int bytes) {
        for (int left = bytes; 0 < left; ) {
            int size = 1 + random.nextInt(400_000 >> (3 * random.nextInt(4)));
            assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), "k" + random.nextInt(20), size)))
                    .isTrue();
            cluster.check();
            left -= size;
        }
    }
}
