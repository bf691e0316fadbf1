// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.RangeRequest;

/** {@code --force-new-cluster} keeps all that is in the WAL, uses no revision again, and acts once. */
final class ForcedClusterSimTest {
    private static final String FLAG = "--force-new-cluster";

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void followerKeepsTheWriteThatItHasJustAcknowledged(long seed) {
        var cluster = new ScriptedCluster(seed, 0, false);
        var leader = cluster.leader();
        var followers = followers(cluster);
        cluster.kill(followers.get(0));
        for (int i = 0; i < 5; i++) {
            assertThat(cluster.succeeds(ScriptedCluster.put(leader, "key" + i, 10)))
                    .isTrue();
        }

        var forced = force(cluster, followers.get(1));

        assertThat(keys(forced)).isEqualTo(5);
    }

    /** The second time, the survivor starts from the same files, which have no trace of the first. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void revisionsOfLostWritesAreNotUsedAgain(boolean durable) {
        var cluster = new ScriptedCluster(
                Mixture.faults().and(Scenario.DURABLE_ENGINE, durable).of(1), Sabotage.NONE);
        var survivor = followers(cluster).get(0);
        var member = cluster.leader();
        cluster.kill(survivor);
        var files = survivor.files();
        for (int round = 0; round < 2; round++) {
            assertThat(cluster.succeeds(ScriptedCluster.put(member, "lost", 10)))
                    .isTrue();
            long seen = member.keys().revision();
            cluster.kill(survivor);
            survivor.setFiles(files);

            member = force(cluster, survivor);

            assertThat(keys(member)).isZero();
            assertThat(member.keys().compactRevision()).isGreaterThan(seen);
        }
    }

    /** A member starts with more keys than it accepts from clients, so that they can be deleted. */
    @Test
    void survivorMayHaveMoreKeysThanItsHeapIsMeantFor() {
        var cluster = new ScriptedCluster(
                Mixture.faults()
                        .and(Scenario.DURABLE_ENGINE, true)
                        .and(Scenario.QUOTA_BYTES, 0)
                        .of(1),
                Sabotage.NONE);
        var survivor = followers(cluster).get(0);
        int heapBytes = 4 << 20;
        int keyBytes = 16 << 10;
        long count = new MemoryBudget(heapBytes).bytes(MemoryBudget.Share.DATA) * 5 / 4 / keyBytes;
        for (int i = 0; i < count; i++) {
            assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), i + "k".repeat(keyBytes), 1)))
                    .isTrue();
        }
        cluster.kill(survivor);
        survivor.environment().setHeap(heapBytes);
        restart(cluster, survivor);

        assertThat(keys(force(cluster, survivor))).isEqualTo(count);
    }

    /** The bump is not in the log, so nobody may replay that. */
    @Test
    void memberThatJoinsGetsTheBumpedRevision() {
        var cluster = new ScriptedCluster(1, 0, false);
        var survivor = followers(cluster).get(0);
        var forced = force(cluster, survivor);
        var learner = cluster.addLearner();
        learner.setOwnFlags(
                "--initial-cluster=" + survivor.name() + "="
                        + forced.cluster().members().stream()
                                .filter(member -> !member.learner())
                                .findFirst()
                                .orElseThrow()
                                .peerUrls()
                                .getFirst()
                        + ",m4=" + World.peerUrl(4),
                "--initial-cluster-state=existing");
        assertThat(learner.start()).isEmpty();

        cluster.await(() -> cluster.members().size() == 2);

        assertThat(learner.member().orElseThrow().keys().revision())
                .isEqualTo(forced.keys().revision());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void forgottenFlagRemovesNoMemberUntilAnOperatorAsksAgain(boolean deletesFile) {
        var cluster = new ScriptedCluster(1, 0, false);
        var survivor = followers(cluster).get(0);
        addLearner(cluster, force(cluster, survivor));

        assertThat(restart(cluster, survivor, FLAG).cluster().members()).hasSize(2);
        assertThat(restart(cluster, survivor, FLAG).cluster().members()).hasSize(2);

        if (deletesFile) {
            survivor.environment().disk().setContent(Machine.FORCED_FILE, null);
        } else {
            assertThat(restart(cluster, survivor).cluster().members()).hasSize(2);
        }
        assertThat(restart(cluster, survivor, FLAG).cluster().members()).hasSize(1);
    }

    /** All members of a StatefulSet have the same flags, also those that start empty. */
    @Test
    void flagOfAFirstStartDoesNotActAtTheSecond() {
        var cluster = new ScriptedCluster(1, 0, false, FLAG);
        var follower = followers(cluster).get(0);

        restart(cluster, follower);

        assertThat(cluster.members())
                .hasSize(3)
                .allSatisfy(member -> assertThat(member.cluster().members()).hasSize(3));
    }

    /** The log ends with the survivor's own uncommitted removal, and a write after it. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void powerMayFailAtEachStep(boolean durable, boolean keepsFlag) {
        var cluster = new ScriptedCluster(
                Mixture.faults().and(Scenario.DURABLE_ENGINE, durable).of(1),
                Sabotage.NONE,
                "--strict-reconfig-check=false");
        var leader = cluster.leader();
        var survivor = cluster.machineOf(leader);
        assertThat(cluster.succeeds(ScriptedCluster.put(leader, "key", 10))).isTrue();
        followers(cluster).forEach(cluster::kill);
        var _ = leader.cluster().removeMember(leader.memberId(), Caller.process());
        cluster.runFor(Duration.ofMillis(50));
        var _ = ScriptedCluster.put(leader, "after the removal", 10);
        cluster.runFor(Duration.ofMillis(50));
        long revision = leader.keys().revision();
        cluster.kill(survivor);
        var files = survivor.files();

        for (int steps = 0; !survivor.isRunning(); steps++) {
            survivor.setFiles(files);
            survivor.setOwnFlags(FLAG);
            survivor.crashSoon(steps);
            assertThat(survivor.start()).isEmpty();
            if (!survivor.isRunning()) {
                if (!keepsFlag) {
                    survivor.setOwnFlags();
                    assertThat(survivor.start()).isEmpty();
                    cluster.runFor(Duration.ofSeconds(1));
                }
                // Without the flag, the member is either as it was, or completely forced.
                boolean isForced = survivor.process().stream()
                        .anyMatch(member -> member.cluster().members().size() == 1);
                var forced = isForced ? restart(cluster, survivor) : restart(cluster, survivor, FLAG);
                assertThat(forced.cluster().members()).as("step %d", steps).hasSize(1);
                assertThat(keys(forced)).as("step %d", steps).isEqualTo(2);
                assertThat(forced.keys().compactRevision()).as("step %d", steps).isGreaterThan(revision + 1);
                assertThat(survivor.files())
                        .as("the backup must learn of the fork, step %d", steps)
                        .containsKey(Machine.FORCED_FILE.resolveSibling("fork"));
                cluster.kill(survivor);
            }
        }
    }

    private static long keys(KvorumMember member) {
        var all = KeyRange.prefix(Bytes.EMPTY);
        var rows = (RangeResult.Rows) Machine.storeOf(member).range(RangeRequest.of(all.key(), all.rangeEnd()));
        return rows.kvs().size();
    }

    private static List<Machine> followers(ScriptedCluster cluster) {
        var leader = cluster.machineOf(cluster.leader());
        return cluster.machines().stream().filter(each -> each != leader).toList();
    }

    private static KvorumMember force(ScriptedCluster cluster, Machine survivor) {
        cluster.machines().stream().filter(Machine::isRunning).forEach(cluster::kill);
        return restart(cluster, survivor, FLAG);
    }

    private static KvorumMember restart(ScriptedCluster cluster, Machine machine, String... flags) {
        cluster.kill(machine);
        machine.setOwnFlags(flags);
        assertThat(machine.start()).isEmpty();
        cluster.await(() -> machine.member().isPresent());
        var member = machine.member().orElseThrow();
        assertThat(cluster.succeeds(member.linearizableRead())).isTrue();
        return member;
    }

    private static void addLearner(ScriptedCluster cluster, KvorumMember leader) {
        assertThat(cluster.succeeds(leader.cluster().addMember(List.of(World.peerUrl(9)), true, Caller.process())))
                .isTrue();
    }
}
