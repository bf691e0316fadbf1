// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;

/** One case for each rule of the startup that etcd lacks. The cluster has grown from m1, which lists only itself. */
@Tag("full")
final class StartupSimTest {
    private static final Path FINDING = Path.of("/data/member/kvorum/finding");
    private static final Duration LONG = Duration.ofSeconds(15);

    @SuppressWarnings("NullAway.Init")
    private ScriptedCluster cluster;

    private final List<Machine> machines = new ArrayList<>();

    @Test
    void emptiedSoleMemberNeverLeadsBesideARunningLeader() {
        var m1 = grow(false);

        restart(m1, Map.of());
        cluster.await(() -> {
            cluster.members();
            assertThat(m1.process().filter(KvorumMember::isLeader)).isEmpty();
            return !m1.isRunning();
        });

        assertThat(cluster.leader().keys().count()).isEqualTo(1);
    }

    @Test
    void memberThatHasLostEntriesStartsAgainOnlyWithoutItsFinding() {
        var m1 = grow(false);
        restart(m1, Map.of());
        run(LONG);
        machines.forEach(cluster::kill);
        m1.setCorrupt(false);

        assertThat(m1.start()).get().asString().contains("Delete " + FINDING + " only if");

        var files = m1.files();
        files.remove(FINDING);
        restart(m1, files);
        assertThat(cluster.leader().keys().count()).isZero();
    }

    @Test
    void repairStopsASoleMemberOnceAQuorumListsIt() {
        var m1 = grow(true);
        machines.forEach(cluster::kill);
        restart(m1, Map.of());
        put("lost");
        assertThat(machines.get(1).start()).isEmpty();
        run(LONG);
        assertThat(m1.process()).as("a minority stops no member").isPresent();

        assertThat(machines.get(2).start()).isEmpty();
        run(LONG);

        assertThat(m1.process()).isEmpty();
        assertThat(cluster.leader().diagnostics().repairs().reports().values())
                .anySatisfy(report -> assertThat(report.detail())
                        .contains("runs a cluster alone", "This member has log index", "m2, m3 run cluster")
                        .contains("--force-new-cluster", "repair approve m1"));
    }

    @Test
    void repairDoesNotStopAClusterWithAnotherToken() {
        var m1 = grow(true);
        machines.forEach(cluster::kill);
        m1.setOwnFlags("--initial-cluster-token=other");
        restart(m1, Map.of());
        put("kept");

        machines.subList(1, 3).forEach(machine -> assertThat(machine.start()).isEmpty());
        run(LONG);

        assertThat(m1.process()).isPresent();
    }

    /** m3 reaches no URL of the others, as if they had moved. Their messages still arrive. */
    @Test
    void repairAcceptsAPeerWhoseLogItCannotRead() {
        grow(true);
        var m3 = machines.get(2);
        cluster.kill(m3);
        put("second");
        machines.subList(0, 2).forEach(other -> cluster.network().cut(m3.name(), other.name()));

        assertThat(m3.start()).isEmpty();
        run(LONG.multipliedBy(4));

        assertThat(m3.process().orElseThrow().leader()).isNotZero();
    }

    @Test
    void repairComparesWithALeaderThatHasJoinedMeanwhile() {
        var m1 = grow(true);
        cluster.kill(m1);
        var m4 = add();
        lead(m4);

        assertThat(m1.start()).isEmpty();
        run(LONG);

        assertThat(m1.process().orElseThrow().leader()).isEqualTo(m4.lastId());
    }

    /** m1 cannot reach its peers, so a comparison would take longer than it waits. */
    @Test
    void repairLetsTheLeaderReachARestoredMemberAtOnce() throws IOException {
        // Without the flag, the cluster has the ID that a restore computes.
        var m1 = grow(false);
        m1.setOwnFlags("--auto-repair=true");
        var database = new Database(
                Objects.requireNonNull(m1.files().get(Database.FILE)).toByteArray());
        cluster.kill(m1);
        m1.setFiles(Map.of());
        m1.restore(database);
        machines.subList(1, 3).forEach(other -> cluster.network().cut(m1.name(), other.name()));

        assertThat(m1.start()).isEmpty();

        cluster.await(() -> {
            cluster.members();
            assertThat(m1.process().filter(KvorumMember::isLeader)).isEmpty();
            return m1.files().containsKey(FINDING);
        });
    }

    /** The old cluster may also have a member that the flags do not list, such as a replacement. */
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false"})
    void oldQuorumDoesNotStopARestoredAndForcedMember(boolean autoRepair, boolean grown) throws IOException {
        cluster = new ScriptedCluster(scenario(3, autoRepair), Sabotage.NONE, "--backup-to=" + SimTarget.URL);
        if (grown) {
            add();
        }
        put("first");
        run(LONG);
        machines.addAll(cluster.machines());
        machines.forEach(cluster::kill);
        machines.forEach(machine -> machine.setCorrupt(true));
        var m1 = machines.get(0);
        m1.setFiles(Map.of());
        try (var backup = m1.readBackup()) {
            m1.restore(backup, backup.plan(new RecoveryTarget.Latest(), ""));
        }
        m1.setOwnFlags("--force-new-cluster");
        assertThat(m1.start()).isEmpty();
        put("second");

        machines.stream().skip(1).forEach(machine -> assertThat(machine.start()).isEmpty());
        run(LONG.multipliedBy(2));

        assertThat(cluster.members().stream().filter(KvorumMember::isLeader)).hasSize(2);
        assertThat(m1.files()).doesNotContainKey(FINDING);
        assertThat(m1.member().orElseThrow().keys().count()).isEqualTo(2);
    }

    private Machine add() {
        var added = cluster.addLearner();
        assertThat(added.start()).isEmpty();
        run(LONG);
        assertThat(cluster.succeeds(cluster.leader().cluster().promoteMember(added.lastId(), Caller.process())))
                .isTrue();
        run(LONG);
        return added;
    }

    private static Scenario scenario(int members, boolean autoRepair) {
        return Mixture.faults()
                .and(Scenario.MEMBERS, members)
                .and(Scenario.AUTO_REPAIR, autoRepair)
                .and(Scenario.DURABLE_ENGINE, true)
                .and(Scenario.PRE_VOTE, true)
                .and(Scenario.STRICT_RECONFIG, false)
                .and(Scenario.QUOTA_BYTES, 0)
                .and(Scenario.LATENCY, Duration.ofMillis(2))
                .and(Scenario.SYNC_TIME, Duration.ofMillis(2))
                .of(1);
    }

    /** Returns m1. m2 is the leader, and there is one key. */
    private Machine grow(boolean autoRepair) {
        cluster = new ScriptedCluster(scenario(1, autoRepair), Sabotage.NONE);
        machines.addAll(List.of(cluster.machines().get(0), add(), add()));
        lead(machines.get(1));
        put("first");
        machines.get(0).setCorrupt(true);
        return machines.get(0);
    }

    private void lead(Machine machine) {
        assertThat(cluster.succeeds(cluster.leader().maintenance().moveLeader(machine.lastId(), Caller.process())))
                .isTrue();
        run(Duration.ofSeconds(1));
    }

    private void put(String key) {
        assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), key, 1)))
                .isTrue();
        run(Duration.ofSeconds(1));
    }

    private void restart(Machine machine, Map<Path, Bytes> files) {
        cluster.kill(machine);
        machine.setFiles(files);
        assertThat(machine.start()).isEmpty();
    }

    private void run(Duration duration) {
        for (long millis = 0; millis < duration.toMillis(); millis += 100) {
            cluster.runFor(Duration.ofMillis(100));
            cluster.members();
        }
    }
}
