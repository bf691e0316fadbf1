// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.extension.MemberExtensionFactory;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RepairApproval;
import org.kvorum.api.member.RepairReport;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.CompactionRequest;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.RangeRequest;

/** Mistakes of operators that make a second history, or lose acknowledged entries. The repair must do no harm. */
@Tag("full")
final class OperatorSimTest {
    private static final Scenario SCENARIO =
            Mixture.repairs().and(Scenario.SNAPSHOT_COUNT, 10_000).of(1);
    private static final Duration LONG = Duration.ofSeconds(25);
    private static final Path FINDING = Path.of("/data/member/kvorum/finding");

    private final ScriptedCluster cluster;
    private final Machine m1;
    private final Machine m2;
    private final Machine m3;

    private long sameId;

    /** Whether each bootstrap takes the cluster ID that etcd computes, as it does beside members of etcd. */
    private boolean computedIds;

    OperatorSimTest() {
        var ids = new Sabotage() {
            @Override
            public MemberExtensionFactory onRepair(MemberExtensionFactory repairs) {
                return Mutant.recoveries(
                        repairs,
                        (idle, repair) -> repair.recover(idle)
                                .thenApply(how -> computedIds && how instanceof RecoveryOutcome.Bootstrap found
                                        ? new RecoveryOutcome.Bootstrap(found.term(), sameId)
                                        : how));
            }
        };
        cluster = new ScriptedCluster(SCENARIO, ids);
        sameId = cluster.leader().clusterId();
        m1 = cluster.machines().get(0);
        m2 = cluster.machines().get(1);
        m3 = cluster.machines().get(2);
    }

    @Test
    void volumesReturnAfterAnEmptyClusterWasBootstrapped() {
        var volumes = bootstrapWithoutVolumes();
        assertThat(cluster.leader().clusterId()).isNotEqualTo(sameId);

        cluster.machines().forEach(machine -> machine.setCorrupt(true));
        volumes.forEach((machine, files) -> {
            restart(machine, files);
            run(LONG);
        });

        assertThat(count(cluster.leader(), "real")).isEqualTo(100);
        assertThat(cluster.members()).hasSize(3).allMatch(member -> member.clusterId() == sameId);
        assertNothingQuarantined();
    }

    /** Also the mutant of the rule above: with one cluster ID for both histories, the first volume is not used. */
    @Test
    void volumeOfAnotherHistoryWithTheSameClusterIdIsKept() {
        computedIds = true;
        var volumes = bootstrapWithoutVolumes();
        m1.setCorrupt(true);

        restart(m1, Objects.requireNonNull(volumes.get(m1)));
        run(LONG);

        assertIgnored(m1);
        assertNothingQuarantined();
    }

    private Map<Machine, Map<Path, Bytes>> bootstrapWithoutVolumes() {
        write("real", 100);
        var volumes = new LinkedHashMap<Machine, Map<Path, Bytes>>();
        cluster.machines().forEach(machine -> volumes.put(machine, stop(machine)));
        cluster.machines().forEach(machine -> restart(machine, Map.of()));
        cluster.await(() -> cluster.members().size() == 3);
        write("wrong", 20);
        return volumes;
    }

    @ParameterizedTest
    @CsvSource({"test, test, --name is test", "m3, test, do not match", "m3, etcd-cluster, do not match"})
    void clusterOfOneAtTheAddressOfAStoppedMemberChangesNothing(String name, String token, String reason) {
        long id = m3.lastId();
        m3.setForeignFlags(
                "--name=" + name,
                "--initial-cluster=" + name + "=" + World.peerUrl(3),
                "--initial-cluster-token=" + token);

        restart(m3, Map.of());
        run(LONG);

        assertBlocked(m3, reason);
        assertThat(cluster.leader().cluster().members()).anyMatch(member -> member.id() == id);
    }

    @Test
    void volumeThatIsMountedLateIsUsed() {
        long id = m3.lastId();
        stop(m2);
        var volume = stop(m3);
        restart(m3, Map.of());
        run(Duration.ofSeconds(5));

        m3.setFiles(volume);
        write("key", 1);

        assertThat(m2.start()).isEmpty();
        run(LONG);
        assertThat(m3.member().orElseThrow().memberId()).isEqualTo(id);
    }

    /** If its peers have been replaced too, their successors tell the member that it was removed, as in etcd. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void volumeThatReturnsAfterReplacementsIsKept(int replacements) {
        write("key", 5);
        run(Duration.ofSeconds(1));
        var volume = stop(m3);
        for (var machine : List.of(m3, m2, m1).subList(0, replacements)) {
            restart(machine, Map.of());
            run(LONG);
        }
        assertThat(cluster.actions("promote")).isEqualTo(replacements);
        m3.setCorrupt(true);
        restart(m3, volume);
        run(LONG);
        assertNothingQuarantined();
        assertThat(request().data().keys()).isEqualTo(5);
        approve(m3);
        assertThat(count(m3.member().orElseThrow(), "key")).isEqualTo(5);
    }

    @Test
    void blockedMemberChangesNoFileAndItsQuarantineIsNeverDeleted() {
        lead(m1);
        m3.setCorrupt(true);
        for (int i = 0; i < 4; i++) {
            var old = m3.files();
            write("key" + i, 5);
            run(Duration.ofSeconds(1));
            restart(m3, old);
            run(LONG);
            var blocked = stop(m3);
            restart(m3, blocked);
            run(LONG);
            assertThat(m3.files()).isEqualTo(blocked);
            approve(m3);
        }
        assertThat(m3.member().orElseThrow().diagnostics().repairs().quarantined())
                .hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"restart", "leader", "revision", "volume"})
    void approvalAppliesOnlyToTheStateThatWasShown(String change) {
        lead(m1);
        var members = cluster.leader().cluster().members();
        var volume = stop(m3);
        m3.setOwnFlags("--replace-if-empty=false");
        restart(m3, Map.of());
        run(LONG);
        var status = cluster.leader().status();
        var approval = new RepairApproval(
                request().token(), status.term(), status.revision() + (change.equals("revision") ? 1 : 0));
        switch (change) {
            case "restart" -> restart(m3, Map.of());
            case "leader" -> lead(m2);
            case "volume" -> m3.setFiles(volume);
            default -> {}
        }
        // The leader may not have seen the change yet.
        var unused = cluster.leader().cluster().approveRepair(approval, Caller.process());
        run(LONG);

        assertThat(cluster.succeeds(cluster.leader().cluster().approveRepair(approval, Caller.process())))
                .isFalse();
        assertThat(cluster.leader().cluster().members()).isEqualTo(members);
    }

    @Test
    void membersFileRemovesOnlyAMemberThatItOnceListed() {
        IntConsumer list = size -> List.of(m1, m2).forEach(machine -> {
            var files = stop(machine);
            files.put(Path.of("/members"), Bytes.utf8(World.initialMembers(size) + "\n"));
            machine.setOwnFlags("--members-file=/members");
            restart(machine, files);
            run(LONG);
        });
        stop(m3);
        list.accept(2);
        list.accept(3);
        assertThat(cluster.leader().cluster().members()).hasSize(3);
        list.accept(2);
        assertThat(cluster.leader().cluster().members()).hasSize(2);

        // Its old data is intact, so it does not rejoin by itself.
        list.accept(3);
        var files = m3.files();
        files.put(Path.of("/members"), Bytes.utf8(World.initialMembers(3) + "\n"));
        m3.setOwnFlags("--members-file=/members");
        m3.setCorrupt(true);
        restart(m3, files);
        run(LONG);
        assertNothingQuarantined();
        approve(m3);
    }

    @Test
    void swappedVolumesThatArePutBackAreNoticed() {
        run(Duration.ofSeconds(1));
        var volumes = List.of(stop(m2), stop(m3));
        List.of(m2, m3).forEach(machine -> machine.setCorrupt(true));
        restart(m2, volumes.get(1));
        restart(m3, volumes.get(0));
        run(LONG);
        assertThat(cluster.members()).hasSize(1);

        m2.setFiles(volumes.get(0));
        m3.setFiles(volumes.get(1));
        cluster.await(() -> cluster.members().size() == 3);
    }

    /** The logs of the others were still a prefix of that of m1 when they compared them. */
    @Test
    void historyThatDivergesBehindAPartitionIsNotMerged() {
        var snapshots = writeInATermAfterDiskSnapshots();
        for (var machine : List.of(m2, m3)) {
            // Its log can be read, but it wins no election.
            m1.stallLoop("kvorum-wal", Duration.ofSeconds(5));
            restart(machine, Objects.requireNonNull(snapshots.get(machine)));
        }
        run(Duration.ofMillis(100));
        for (var machine : List.of(m2, m3)) {
            cluster.network().cut(m1.name(), machine.name());
            cluster.network().cut(machine.name(), m1.name());
        }
        write("wrong", 30);
        lead(cluster.machineOf(cluster.leader()).equals(m2) ? m3 : m2);
        run(Duration.ofSeconds(5));

        cluster.network().heal();

        assertNotMerged();
    }

    @Test
    void historyOfALeaderThatHasJoinedMeanwhileIsNotMerged() {
        var snapshots = writeInATermAfterDiskSnapshots();
        var volume = stop(m1);
        cluster.machines().forEach(machine -> restart(machine, Objects.requireNonNull(snapshots.get(machine))));
        write("wrong", 30);
        restart(m3, Map.of());
        run(LONG);
        lead(m3);
        stop(m1);
        lead(m2);
        lead(m3);

        restart(m1, volume);

        assertNotMerged();
    }

    /** Returns the snapshots. Only m1 is left running, as a follower. */
    private Map<Machine, Map<Path, Bytes>> writeInATermAfterDiskSnapshots() {
        lead(m3);
        var snapshots = new LinkedHashMap<Machine, Map<Path, Bytes>>();
        cluster.machines().forEach(machine -> snapshots.put(machine, machine.files()));
        cluster.machines().forEach(machine -> machine.setCorrupt(true));
        lead(m2);
        write("real", 10);
        stop(m3);
        stop(m2);
        run(Duration.ofSeconds(3));
        return snapshots;
    }

    private void assertNotMerged() {
        run(LONG);
        assertThat(m1.files().values().stream()
                        .anyMatch(file -> file.toStringUtf8().contains("wrong29")))
                .isFalse();
        assertIgnored(m1);
        assertNothingQuarantined();
    }

    private RepairReport.Request request() {
        return cluster.leader().diagnostics().repairs().reports().values().stream()
                .flatMap(report -> report.request().stream())
                .findFirst()
                .orElseThrow();
    }

    private void approve(Machine machine) {
        assertThat(machine.process()).isEmpty();
        machine.approveRepairAt(cluster.leader());
        run(LONG);
        assertThat(cluster.members()).hasSize(3).allMatch(member -> Reshaping.voters(member) == 3);
    }

    @Test
    void memberThatWasRolledBackDoesNotVoteAfterARestart() {
        rollBackWhileM2IsDown();

        stop(m1);
        restart(m3, stop(m3));
        assertThat(m2.start()).isEmpty();
        run(LONG);
        assertThat(cluster.members()).noneMatch(KvorumMember::isLeader);

        assertThat(m1.start()).isEmpty();
        run(LONG);
        approve(m3);
        assertThat(count(cluster.leader(), "key")).isEqualTo(50);
    }

    /** Also the mutant of the rule above: without the finding, the two elect a leader that lacks the writes. */
    @Test
    void onlyCopyIsKeptIfARollbackGoesUnnoticed() {
        rollBackWhileM2IsDown();

        stop(m1);
        var files = stop(m3);
        assertThat(files.remove(FINDING)).isNotNull();
        restart(m3, files);
        assertThat(m2.start()).isEmpty();
        write("later", 60);
        assertThat(count(cluster.leader(), "key")).isZero();

        m1.setCorrupt(true);
        assertThat(m1.start()).isEmpty();
        run(LONG);
        restart(m1, stop(m1));
        run(LONG);
        assertIgnored(m1);
        assertNothingQuarantined();

        stop(m2);
        stop(m3);
        m1.setOwnFlags("--force-new-cluster");
        restart(m1, stop(m1));
        assertThat(count(cluster.leader(), "key")).isEqualTo(50);
        assertThat(m1.files()).doesNotContainKey(FINDING);
    }

    private void rollBackWhileM2IsDown() {
        lead(m1);
        stop(m2);
        var old = m3.files();
        write("key", 50);
        m3.setCorrupt(true);
        restart(m3, old);
        run(Duration.ofSeconds(5));
        assertThat(m3.process()).isEmpty();
    }

    @Test
    void memberWithoutSpaceForARepairKeepsVoting() {
        lead(m1);
        assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), "large", 900_000)))
                .isTrue();
        run(Duration.ofSeconds(5));
        loseStore(m3);
        m3.disk().fill(400_000);
        run(LONG);
        assertBlocked(m3, "free space");

        // Only m3 has these besides the leader, so it must lead briefly.
        stop(m2);
        write("key", 5);
        stop(m1);
        assertThat(m2.start()).isEmpty();
        write("more", 1);
        assertThat(count(cluster.leader(), "key")).isEqualTo(5);

        m3.disk().empty();
        assertThat(m1.start()).isEmpty();
        cluster.await(() -> cluster.actions("rebuild-store") == 1);
    }

    @Test
    void stepThatKeepsFailingIsReportedAlsoWhileItIsRetried() {
        lead(m1);
        write("key", 5);
        run(Duration.ofSeconds(5));
        loseStore(m3);
        var files = stop(m3);
        files.put(Path.of("/data/quarantine"), Bytes.utf8("not a directory"));
        restart(m3, files);
        Supplier<RepairReport> report =
                () -> cluster.leader().diagnostics().repairs().reports().get(m3.lastId());
        run(Duration.ofSeconds(20));

        for (int poll = 0; poll < 200; poll++) {
            run(Duration.ofMillis(200));
            // With new entries, each download succeeds; the installation does not.
            if (poll < 100) {
                write("more" + poll, 1);
            }
            assertThat(report.get().effectiveState()).isEqualTo(RepairReport.State.BLOCKED);
            assertThat(report.get().progress().error()).contains("rebuilding the database", "quarantine");
        }
    }

    /** The store is unreadable, so that the start does not rebuild it from the WAL. */
    private void loseStore(Machine machine) {
        var files = stop(machine);
        var garbage = new byte[1 << 16];
        Arrays.fill(garbage, (byte) 7);
        files.put(Database.FILE, Bytes.wrap(garbage));
        machine.setCorrupt(true);
        restart(machine, files);
    }

    @Test
    void dataFromBeforeAForcedRecoveryIsKept() {
        lead(m3);
        stop(m1);
        write("key", 5);
        stop(m2);
        var volume = stop(m3);
        m1.setOwnFlags("--force-new-cluster");
        assertThat(m1.start()).isEmpty();
        write("later", 1);
        volume.put(Path.of("/members"), Bytes.utf8("m1=" + World.peerUrl(1) + ",m3=" + World.peerUrl(3) + "\n"));
        m3.setOwnFlags("--members-file=/members");
        m3.setCorrupt(true);

        restart(m3, volume);
        run(LONG);

        assertThat(cluster.leader().cluster().members()).hasSize(1);
        assertThat(m3.isRunning()).isTrue();
        assertNothingQuarantined();
    }

    @Test
    void quorumOutlivesAForcedRecoveryByMistake() {
        lead(m3);
        stop(m1);
        write("key", 5);
        List.of(m2, m3).forEach(machine -> machine.setCorrupt(true));
        m1.setOwnFlags("--force-new-cluster");
        assertThat(m1.start()).isEmpty();
        run(LONG);
        assertThat(List.of(m2, m3)).as("they wait, and do not exit as removed").allMatch(Machine::isRunning);

        stop(m1);
        List.of(m2, m3).forEach(machine -> restart(machine, stop(machine)));
        write("later", 1);
        assertThat(cluster.leader().keys().count()).isEqualTo(6);
        assertNothingQuarantined();
    }

    /** Without keys, etcd's hash includes the records that a compaction has not deleted yet. */
    @Test
    void slowCompactionOfAnEmptyStoreIsNoCorruption() {
        write("key", 30);
        var all = KeyRange.prefix(Bytes.EMPTY);
        for (int i = 0; i < 2; i++) {
            assertThat(cluster.succeeds(cluster.leader()
                            .propose(new DeleteRangeRequest(all.key(), all.rangeEnd(), false), Caller.process())))
                    .isTrue();
            write("key", 1 - i);
        }
        m3.setOwnFlags("--compaction-batch-limit=1", "--compaction-sleep-interval=1s", "--corrupt-check-time=1s");
        restart(m3, stop(m3));
        run(Duration.ofSeconds(5));
        var slow = m3.member().orElseThrow();

        assertThat(cluster.succeeds(cluster.leader()
                        .propose(
                                new CompactionRequest(cluster.leader().status().revision() - 1, false),
                                Caller.process())))
                .isTrue();
        run(Duration.ofMinutes(1));

        assertThat(m3.member()).contains(slow);
        assertNothingQuarantined();
    }

    private void lead(Machine machine) {
        if (!cluster.leader().equals(machine.member().orElseThrow())) {
            assertThat(cluster.succeeds(cluster.leader().maintenance().moveLeader(machine.lastId(), Caller.process())))
                    .isTrue();
        }
        run(Duration.ofSeconds(1));
    }

    private void write(String prefix, int count) {
        for (int i = 0; i < count; i++) {
            var key = prefix + i;
            // The first attempt may go to a leader that is being replaced.
            assertThat(IntStream.range(0, 3)
                            .anyMatch(attempt -> cluster.succeeds(ScriptedCluster.put(cluster.leader(), key, 8))))
                    .isTrue();
        }
    }

    private long count(KvorumMember member, String prefix) {
        var range = KeyRange.prefix(Bytes.utf8(prefix));
        var read = member.keys().range(RangeRequest.of(range.key(), range.rangeEnd()), Caller.process());
        assertThat(cluster.succeeds(read)).isTrue();
        return ((RangeResult.Rows) read.join()).count();
    }

    /** Lets time pass, and restarts the members that stop for a repair. */
    private void run(Duration duration) {
        for (long millis = 0; millis < duration.toMillis(); millis += 100) {
            cluster.runFor(Duration.ofMillis(100));
            cluster.members();
        }
    }

    private Map<Path, Bytes> stop(Machine machine) {
        cluster.kill(machine);
        return machine.files();
    }

    private void restart(Machine machine, Map<Path, Bytes> files) {
        cluster.kill(machine);
        machine.setFiles(files);
        assertThat(machine.start()).isEmpty();
    }

    private void assertBlocked(Machine machine, String reason) {
        assertThat(machine.process()).isEmpty();
        var report = cluster.leader().diagnostics().repairs().reports().get(machine.lastId());
        assertThat(report).extracting(RepairReport::state).isEqualTo(RepairReport.State.BLOCKED);
        assertThat(report).extracting(RepairReport::detail).asString().contains(reason);
    }

    /** The member keeps running on its data, but only the others have a leader. */
    private void assertIgnored(Machine machine) {
        assertThat(machine.process().orElseThrow().leader()).isZero();
        write("available", 1);
    }

    private void assertNothingQuarantined() {
        assertThat(cluster.machines())
                .allSatisfy(machine ->
                        assertThat(machine.files().keySet()).noneMatch(path -> path.startsWith("/data/quarantine")));
    }
}
