// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.KvorumMember;

/** {@code --force-new-cluster} keeps all that is in the WAL, and acts once. */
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
        long acknowledged = leader.keys().revision();

        var forced = force(cluster, followers.get(1));

        assertThat(forced.keys().revision()).isEqualTo(acknowledged);
    }

    @Test
    void uncommittedRemovalOfTheSurvivorIsSkipped() {
        var cluster = new ScriptedCluster(1, 0, false, "--strict-reconfig-check=false");
        var leader = cluster.leader();
        var survivor = cluster.machineOf(leader);
        long revision = leader.keys().revision();
        followers(cluster).forEach(cluster::kill);
        var _ = leader.cluster().removeMember(leader.memberId(), Caller.process());
        cluster.runFor(Duration.ofMillis(50));
        var _ = ScriptedCluster.put(leader, "after the removal", 10);
        cluster.runFor(Duration.ofMillis(50));

        var forced = force(cluster, survivor);

        assertThat(forced.keys().revision()).isEqualTo(revision + 1);
        assertThat(forced.cluster().members()).hasSize(1);
        assertThat(restart(cluster, survivor).keys().revision()).isEqualTo(revision + 1);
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

    @Test
    void powerMayFailAtEachStep() {
        var cluster = new ScriptedCluster(1, 0, false);
        var leader = cluster.leader();
        var followers = followers(cluster);
        cluster.kill(followers.get(0));
        assertThat(cluster.succeeds(ScriptedCluster.put(leader, "key", 10))).isTrue();
        long acknowledged = leader.keys().revision();
        cluster.machines().stream().filter(Machine::isRunning).forEach(cluster::kill);
        var survivor = followers.get(1);
        var files = survivor.files();
        survivor.setOwnFlags(FLAG);

        for (int steps = 0; !survivor.isRunning(); steps++) {
            survivor.setFiles(files);
            survivor.crashSoon(steps);
            assertThat(survivor.start()).isEmpty();
            if (!survivor.isRunning()) {
                var forced = restart(cluster, survivor, FLAG);
                assertThat(forced.cluster().members()).as("step %d", steps).hasSize(1);
                assertThat(forced.keys().revision()).as("step %d", steps).isEqualTo(acknowledged);
                cluster.kill(survivor);
            }
        }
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
