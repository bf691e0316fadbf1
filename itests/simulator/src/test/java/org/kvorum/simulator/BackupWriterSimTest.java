// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.kvorum.simulator.Interception.wrap;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.backup.BackupFactory;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.backup.Timeline;
import org.kvorum.api.backup.Timeline.Origin;
import org.kvorum.api.extension.MemberExtension;
import org.kvorum.api.member.BackupStatus;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.CompactionRequest;
import org.kvorum.raft.Entry;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;

/** The writer of the backup does no harm after an operator's mistakes, and says when a restore would fail. */
@Tag("full")
final class BackupWriterSimTest {
    private static final Path TIMELINE_FILE = Path.of("/data/member/kvorum/timeline");
    private static final String RECIPIENT = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";
    private static final String[] USUAL = {
        "--backup-log-interval=1s",
        "--backup-snapshot-interval=1h",
        "--backup-retention-log=24h",
        "--backup-verify-interval=0s"
    };

    private UnaryOperator<BackupFactory> mutation = backups -> backups;

    @SuppressWarnings("NullAway.Init")
    private ScriptedCluster cluster;

    private void start(Mixture mixture, String... flags) {
        var sabotage = new Sabotage() {
            @Override
            public BackupFactory on(BackupFactory backups) {
                return mutation.apply(backups);
            }
        };
        var scenario = mixture.and(Scenario.SNAPSHOT_COUNT, 10_000).of(1);
        cluster = new ScriptedCluster(
                scenario,
                sabotage,
                Stream.concat(Stream.of(USUAL), Stream.of(flags)).toArray(String[]::new));
        cluster.await(() -> status(cluster.leader()).lastSnapshot().isPresent());
    }

    private void start(String... flags) {
        start(Mixture.backups(), flags);
    }

    /** Checks that a test fails with a mutant of the writer, at the assertion with this description. */
    private void assertNoticed(UnaryOperator<BackupFactory> mutant, ThrowingCallable test, String description) {
        mutation = mutant;
        assertThatThrownBy(test).isInstanceOf(AssertionError.class).hasMessageContaining(description);
    }

    private static BackupStatus status(KvorumMember member) {
        return member.diagnostics().backup();
    }

    private static String problems(KvorumMember member) {
        return String.join("; ", status(member).problems());
    }

    private long put(KvorumMember member) {
        assertThat(cluster.succeeds(ScriptedCluster.put(member, "k", 1))).isTrue();
        return member.keys().revision();
    }

    /** Writes to each member once a second; returns the last revision of the first one. */
    private long work(int seconds, KvorumMember... members) {
        for (int i = 0; i < seconds; i++) {
            Stream.of(members).forEach(this::put);
            pass(1);
        }
        return members[0].keys().revision();
    }

    private void pass(int seconds) {
        cluster.runFor(Duration.ofSeconds(seconds));
    }

    private Set<String> objects() {
        return Set.copyOf(cluster.target().objects().keySet());
    }

    private List<Timeline> timelines() throws IOException {
        try (var backup = cluster.spare().readBackup()) {
            return backup.timelines();
        }
    }

    private long latest() throws IOException {
        try (var backup = cluster.spare().readBackup()) {
            return backup.plan(new RecoveryTarget.Latest(), "").end().revision();
        }
    }

    private void restartAll(UnaryOperator<Map<Path, Bytes>> files) {
        cluster.machines().forEach(cluster::kill);
        for (var machine : cluster.machines()) {
            machine.setFiles(files.apply(machine.files()));
            assertThat(machine.start()).isEmpty();
        }
        cluster.await(() -> cluster.members().size() == 3);
    }

    private KvorumMember run(Machine machine) {
        assertThat(machine.start()).isEmpty();
        cluster.await(() -> machine.hasNewMember() || machine.member().isPresent());
        cluster.await(() -> machine.member().isPresent());
        return machine.member().orElseThrow();
    }

    private Machine restored() throws IOException {
        var machine = cluster.alone(240);
        try (var backup = machine.readBackup()) {
            machine.restore(backup, backup.plan(new RecoveryTarget.Latest(), ""));
        }
        return machine;
    }

    // ------------------------------------------------------------ a target belongs to one lineage

    @Test
    void clusterThatStartsWithoutItsVolumesWritesAndDeletesNothing() throws IOException {
        start("--backup-snapshot-interval=5s", "--backup-retention-log=5s", "--backup-retention-age=5s");
        work(3, cluster.leader());
        pass(30);
        var volumes = cluster.machines().stream().map(Machine::files).toList();
        var before = objects();
        restartAll(files -> Map.of());
        work(40, cluster.leader());
        // Its log is now longer than the one in the backup.
        restartAll(files -> files);
        work(40, cluster.leader());
        assertThat(objects()).as("the target is unchanged").isEqualTo(before);
        for (var member : cluster.members()) {
            assertThat(problems(member)).contains("belongs to another cluster", "new prefix");
            assertThat(status(member).writing()).isFalse();
        }

        var next = volumes.iterator();
        restartAll(files -> next.next());
        long revision = work(10, cluster.leader());
        assertThat(timelines()).hasSize(1);
        assertThat(latest()).isEqualTo(revision);
        assertThat(problems(cluster.leader())).isEmpty();
    }

    /** The clusters begin this many milliseconds apart; -1: the first chunk of one arrives after that of the other. */
    @ParameterizedTest
    @ValueSource(ints = {0, 50, -1})
    void ofTwoClustersOnOneEmptyTargetOnlyOneContinues(int apart) {
        start();
        cluster.machines().forEach(cluster::kill);
        cluster.target().objects().clear();
        cluster.target().goAway("", Duration.ofSeconds(apart < 0 ? 0 : 10));
        var first = run(cluster.alone(240));
        pass(apart < 0 ? 3 : 0);
        var late = new HashMap<>(cluster.target().objects());
        cluster.target().objects().clear();
        cluster.runFor(Duration.ofMillis(Math.max(0, apart)));
        cluster.target().goAway("m240", Duration.ofSeconds(apart < 0 ? 5 : 0));
        var second = run(cluster.alone(241));
        pass(2);
        cluster.target().objects().putAll(late);
        work(40, first, second);

        var loser = status(first).writing() ? second : first;
        assertThat(problems(loser)).contains("belongs to another cluster");
        var before = objects();
        work(70, loser);
        assertThat(objects()).isEqualTo(before);
        work(2, first, second);
        assertThat(objects()).hasSizeGreaterThan(before.size());
    }

    @Test
    void newClusterBeginsOneTimelineAlthoughNoMemberSeesThatOfTheOthers() throws IOException {
        start();
        var written = new HashMap<String, byte[]>();
        cluster.machines().forEach(machine -> cluster.target().goAway(machine.name(), Duration.ofHours(1)));
        restartAll(files -> Map.of());
        long revision = 0;
        for (var machine : cluster.machines()) {
            // Its objects arrive only when all three have decided.
            cluster.target().objects().clear();
            cluster.target().goAway(machine.name(), Duration.ZERO);
            revision = work(25, cluster.leader());
            cluster.target().goAway(machine.name(), Duration.ofHours(1));
            assertThat(objects()).anyMatch(name -> name.contains("/log/"));
            written.putAll(cluster.target().objects());
        }
        cluster.target().objects().putAll(written);
        assertThat(timelines())
                .as("one timeline")
                .singleElement()
                .satisfies(only -> assertThat(only.problems()).isEmpty());
        assertThat(latest()).isEqualTo(revision);
    }

    @Test
    void mutantWhoseMembersNameTheTimelineByThemselves() {
        assertNoticed(
                backups -> BackupMutations.opening(
                        backups,
                        (name, given, open) -> wrap(
                                MemberExtension.class,
                                (MemberExtension) Objects.requireNonNull(open.with(given)),
                                (method, arguments, call) -> method.equals("applied")
                                                && arguments[0] instanceof Entry entry
                                                && entry.index() <= 5
                                        ? null
                                        : call.with(arguments))),
                this::newClusterBeginsOneTimelineAlthoughNoMemberSeesThatOfTheOthers,
                "one timeline");
    }

    @Test
    void forcedClusterBeginsItsTimelineAlsoAfterARestartWithoutTheFlag() throws IOException {
        start();
        work(2, cluster.leader());
        pass(10);
        cluster.machines().forEach(cluster::kill);
        cluster.target().goAway("", Duration.ofSeconds(20));
        var forced = cluster.forced(cluster.machines().get(0));
        run(forced);
        cluster.kill(forced);
        work(40, run(forced));
        var timelines = timelines();
        assertThat(timelines).extracting(Timeline::origin).containsExactly(Origin.NEW, Origin.FORKED);
        assertThat(forced.files().get(TIMELINE_FILE))
                .extracting(Bytes::toStringUtf8)
                .asString()
                .contains(timelines.get(0).id(), timelines.get(1).id());
    }

    /** After a crash, the database may be between the ends of the two timelines, until the WAL is replayed. */
    @ParameterizedTest
    @ValueSource(ints = {100, 1500, 4000})
    void forcedMemberNeverReturnsToTheTimelineThatItHasLeft(int batchMillis) throws IOException {
        start(Mixture.backups().and(Scenario.BATCH_INTERVAL, Duration.ofMillis(batchMillis)));
        work(2, cluster.leader());
        pass(10);
        cluster.machines().forEach(cluster::kill);
        var forced = cluster.forced(cluster.machines().get(0));
        var member = run(forced);
        work(20, member);
        var fork = timelines().get(1).id();
        for (int millis = 0; millis < 3000; millis += 200) {
            put(member);
            cluster.runFor(Duration.ofMillis(millis));
            cluster.kill(forced);
            assertThat(forced.start()).isEmpty();
            cluster.await(() -> {
                assertThat(forced.files().get(TIMELINE_FILE))
                        .extracting(Bytes::toStringUtf8)
                        .asString()
                        .startsWith("CONTINUED " + fork);
                forced.hasNewMember();
                return forced.member().filter(each -> status(each).writing()).isPresent();
            });
            member = forced.member().orElseThrow();
        }
        long revision = work(5, member);
        assertThat(latest()).isEqualTo(revision);
        assertThat(problems(member)).isEmpty();
    }

    /** The next start has no {@code --force-new-cluster}. */
    @Test
    void crashJustAfterAForcedStartStillBeginsAFork() throws IOException {
        start();
        work(2, cluster.leader());
        pass(10);
        cluster.machines().forEach(cluster::kill);
        var forced = cluster.forced(cluster.machines().get(0));
        assertThat(forced.start()).isEmpty();
        cluster.kill(forced);
        forced.setOwnFlags("--force-new-cluster=false");

        long revision = work(20, run(forced));

        assertThat(timelines()).extracting(Timeline::origin).containsExactly(Origin.NEW, Origin.FORKED);
        assertThat(latest()).isEqualTo(revision);
    }

    @Test
    void crashBeforeTheFirstChunkOfAForkLeavesTheOldTimelineAlone() throws IOException {
        start();
        work(2, cluster.leader());
        pass(10);
        cluster.machines().forEach(cluster::kill);
        var old = timelines().get(0).id();
        var before = objects();
        var forced = cluster.forced(cluster.machines().get(0));
        var member = run(forced);
        cluster.await(() -> !status(member).timeline().isEmpty());
        cluster.kill(forced);
        assertThat(objects()).filteredOn(name -> !before.contains(name)).allMatch(name -> name.contains("_forked_"));

        var restarted = run(forced);
        long revision = work(20, restarted);

        assertThat(objects()).filteredOn(name -> name.startsWith(old)).isSubsetOf(before);
        assertThat(latest()).isEqualTo(revision);
        assertThat(problems(restarted)).isEmpty();
    }

    @Test
    void forcedMemberContinuesTheTimelineThatANewMemberHasBegun() throws IOException {
        start(Mixture.backups().and(Scenario.SMALL_HEAP, true));
        work(2, cluster.leader());
        var survivor = follower();
        pass(10);
        cluster.machines().forEach(cluster::kill);
        cluster.target().goAway(survivor.name(), Duration.ofSeconds(60));
        var forced = run(cluster.forced(survivor));
        var peerUrl = forced.cluster().members().get(0).peerUrls().get(0);
        assertThat(cluster.succeeds(forced.cluster().addMember(List.of(World.peerUrl(4)), true, Caller.process())))
                .isTrue();
        overflowBacklogs(forced);
        cluster.target().goAway("m4", Duration.ofSeconds(10));
        var joiner = cluster.alone(4);
        joiner.setOwnFlags(
                "--initial-cluster=" + survivor.name() + "=" + peerUrl + ",m4=" + World.peerUrl(4),
                "--initial-cluster-state=existing");
        run(joiner);

        long revision = work(90, forced);

        assertThat(timelines()).extracting(Timeline::origin).containsExactly(Origin.NEW, Origin.FORKED);
        assertThat(latest()).isEqualTo(revision);
    }

    private void overflowBacklogs(KvorumMember leader) {
        for (int i = 0; i < 30; i++) {
            assertThat(cluster.succeeds(ScriptedCluster.put(leader, "big", 60_000)))
                    .isTrue();
        }
    }

    /** The other members no longer have the entries to compare with its timeline. */
    @ParameterizedTest
    @ValueSource(strings = {"after its snapshot", "before its snapshot", "before its chunks arrive"})
    void restoredClusterHasOneHistoryAlthoughItsFirstWriterStops(String when) throws IOException {
        start(Mixture.backups().and(Scenario.SMALL_HEAP, true));
        work(2, cluster.leader());
        cluster.machines().forEach(cluster::kill);
        var old = objects();
        for (var machine : cluster.machines()) {
            machine.setFiles(Map.of());
            try (var backup = machine.readBackup()) {
                machine.restore(backup, backup.plan(new RecoveryTarget.Latest(), ""));
            }
            cluster.target().goAway(machine.name(), Duration.ofHours(1));
            assertThat(machine.start()).isEmpty();
        }
        var first = cluster.machineOf(cluster.leader());
        cluster.target().goAway(first.name(), Duration.ZERO);
        work(15, cluster.leader());
        cluster.kill(first);
        var objects = cluster.target().objects();
        objects.keySet()
                .removeIf(name -> when.startsWith("before") && name.contains("/snapshots/") && !old.contains(name));
        var late = new HashMap<>(objects);
        objects.keySet().removeIf(name -> when.contains("chunks") && name.contains("/log/") && !old.contains(name));
        overflowBacklogs(cluster.leader());

        cluster.target().setFaulty(false);
        work(20, cluster.leader());
        objects.putAll(late);
        long revision = work(70, cluster.leader());

        assertThat(latest()).isEqualTo(revision);
        assertThat(cluster.members()).allMatch(member -> problems(member).isEmpty());
        assertThat(objects).containsAllEntriesOf(late);
    }

    @Test
    void memberWithoutItsFileProvesItsDescentByTheRemovalOfTheWriter() throws IOException {
        start();
        work(2, cluster.leader());
        var follower = follower();
        cluster.kill(follower);
        follower.environment().disk().setContent(TIMELINE_FILE, null);
        work(2, cluster.leader());
        cluster.machines().forEach(cluster::kill);
        work(10, run(cluster.forced(follower)));
        assertThat(timelines()).extracting(Timeline::origin).containsExactly(Origin.NEW, Origin.FORKED);
    }

    private Machine follower() {
        var leader = cluster.machineOf(cluster.leader());
        return cluster.machines().stream()
                .filter(machine -> !machine.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    // ------------------------------------------------------------ drills

    @Test
    void drillBesideABusyClusterWritesNothingUntilThatIsGone() throws IOException {
        start();
        work(2, cluster.leader());
        var machine = restored();
        assertThat(machine.start()).isEmpty();
        work(10, cluster.leader());
        machine.hasNewMember();
        var drill = machine.member().orElseThrow();
        long revision = work(100, cluster.leader(), drill);
        assertThat(timelines()).hasSize(1);
        assertThat(latest()).isEqualTo(revision);
        assertThat(problems(drill)).contains("still writing the older timeline", "without --backup-to");
        assertThat(problems(cluster.leader())).isEmpty();

        cluster.machines().forEach(cluster::kill);
        work(90, drill);
        assertThat(timelines()).extracting(Timeline::origin).containsExactly(Origin.NEW, Origin.RESTORED);
        assertThat(problems(drill)).contains("overlaps with this cluster's timeline");
        assertThatThrownBy(this::latest, "a drill is not taken for the recovery")
                .hasMessageContaining("overlapping timelines");
    }

    @Test
    void drillThatWroteLastIsNotRestoredByDefault() throws IOException {
        start();
        work(2, cluster.leader());
        var production = status(cluster.leader()).timeline();
        pass(70);
        var time = new RecoveryTarget.Time(cluster.spare().environment().clock().instant());
        var machine = restored();
        work(15, run(machine));
        cluster.kill(machine);
        cluster.machines().forEach(cluster::kill);

        try (var backup = cluster.spare().readBackup()) {
            for (var recoveryTarget : List.of(new RecoveryTarget.Latest(), time, new RecoveryTarget.Revision(2))) {
                assertThat(catchThrowable(() -> backup.plan(recoveryTarget, "")))
                        .as("the operator must choose")
                        .hasMessageContaining("--timeline " + production);
                assertThat(backup.plan(recoveryTarget, production).timeline()).isEqualTo(production);
            }
        }
    }

    @Test
    void mutantWhoseIdleClusterDoesNotShowThatItRuns() {
        assertNoticed(
                backups -> BackupMutations.source(backups, (method, arguments, call) -> {
                    var result = call.with(arguments);
                    return result instanceof KvorumMember member
                            ? wrap(
                                    KvorumMember.class,
                                    member,
                                    (name, given, inner) ->
                                            name.equals("propose") ? new CompletableFuture<>() : inner.with(given))
                            : result;
                }),
                this::drillThatWroteLastIsNotRestoredByDefault,
                "the operator must choose");
    }

    @Test
    void oldHostNeitherJoinsARestoredClusterNorExtendsItsOwnTimeline() throws IOException {
        start();
        work(2, cluster.leader());
        long clusterId = cluster.leader().clusterId();
        cluster.target().goAway("", Duration.ofSeconds(10));
        long accident = work(5, cluster.leader());
        cluster.machines().forEach(cluster::kill);
        pass(10);
        for (var machine : cluster.machines().subList(0, 2)) {
            machine.setFiles(Map.of());
            try (var backup = machine.readBackup()) {
                machine.restore(backup, backup.plan(new RecoveryTarget.Latest(), ""));
            }
            assertThat(machine.start()).isEmpty();
        }
        pass(20);

        cluster.machines().get(2).setCorrupt(true);
        assertThat(cluster.machines().get(2).start()).isEmpty();
        pass(90);
        var old = cluster.members().get(2);
        assertThat(old.clusterId()).isEqualTo(clusterId);
        assertThat(old.leader()).isZero();
        assertThat(cluster.members().subList(0, 2)).allSatisfy(member -> {
            assertThat(member.clusterId()).isNotEqualTo(clusterId);
            assertThat(member.keys().revision()).isLessThan(accident);
            assertThat(problems(member)).isEmpty();
        });
        assertThat(latest()).isLessThan(accident);
    }

    @Test
    void drillBesideAnIdleClusterTouchesOnlyItsOwnTimelineAndYields() throws IOException {
        start();
        work(2, cluster.leader());
        pass(70);
        List.of("--backup-snapshot-interval=5s", "--backup-retention-log=5s", "--backup-retention-age=5s")
                .forEach(cluster::setFlag);
        var production = status(cluster.leader()).timeline();
        var before = objects();
        var machine = restored();
        var drill = run(machine);
        work(70, drill);
        var own = status(drill).timeline();
        assertThat(own).isNotEqualTo(production);
        assertThat(objects()).containsAll(before);
        assertThat(objects())
                .as("the idle cluster has shown that it runs")
                .anyMatch(name -> name.startsWith(production + "/log/") && !before.contains(name));
        assertThat(problems(cluster.leader())).contains("restore drill", own, "--timeline " + production);

        work(70, cluster.leader(), drill);
        assertThat(problems(drill)).contains("still writing the older timeline " + production);
        assertThat(status(drill).writing()).isFalse();
        assertThat(cluster.members())
                .allMatch(member -> status(member).timeline().equals(production));

        cluster.kill(machine);
        cluster.target().objects().keySet().removeIf(name -> name.contains(own));
        long revision = work(10, cluster.leader());
        assertThat(latest()).isEqualTo(revision);
        assertThat(problems(cluster.leader())).isEmpty();
    }

    // ------------------------------------------------------------ a target that hangs

    private KvorumMember hangUpload() {
        var leader = cluster.leader();
        cluster.machineOf(leader).stallLoop("kvorum-backup-snapshot", Duration.ofMinutes(3));
        work(7, leader);
        return leader;
    }

    @Test
    void hangingUploadGivesWayBeforeTheQuotaIsReached() {
        start(Mixture.backups().and(Scenario.QUOTA_BYTES, 1 << 20), "--backup-snapshot-interval=5s");
        // The view must hold enough pages to matter.
        for (int round = 0; round < 4; round++) {
            for (int i = 0; i < 30; i++) {
                assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), "k" + i, 18_000)))
                        .as("writes continue")
                        .isTrue();
                long revision = cluster.leader().keys().revision();
                cluster.succeeds(cluster.leader().propose(new CompactionRequest(revision, true), Caller.process()));
                cluster.runFor(Duration.ofMillis(200));
            }
            if (round == 0) {
                hangUpload();
            }
        }
        assertThat(cluster.leader().maintenance().alarms(0))
                .as("writes continue")
                .isEmpty();
        assertThat(problems(cluster.leader())).contains("approached its quota");
    }

    @Test
    void mutantThatIgnoresTheQuota() {
        Interception.Instead noQuota = (method, arguments, call) -> {
            var result = call.with(arguments);
            return result instanceof MemberStatus s
                    ? new MemberStatus(
                            s.memberId(),
                            s.clusterId(),
                            s.term(),
                            s.leader(),
                            s.learner(),
                            s.committedIndex(),
                            s.appliedIndex(),
                            s.revision(),
                            "",
                            "",
                            s.dbSizeBytes(),
                            s.dbSizeInUseBytes(),
                            -1,
                            s.alarms(),
                            MemberStatus.DEFAULT_PRIORITY)
                    : result;
        };
        assertNoticed(
                backups -> BackupMutations.source(backups, (method, arguments, call) -> {
                    var result = call.with(arguments);
                    return result instanceof KvorumMember member ? wrap(KvorumMember.class, member, noQuota) : result;
                }),
                this::hangingUploadGivesWayBeforeTheQuotaIsReached,
                "writes continue");
    }

    @Test
    void hangingUploadGivesWayToADefragmentation() {
        start("--backup-snapshot-interval=5s");
        var leader = hangUpload();
        var done = leader.maintenance().defragment(Caller.process());
        pass(20);
        assertThat(done).as("defragmented").isCompleted();
        assertThat(problems(leader)).contains("it blocked a defragmentation");
    }

    @Test
    void mutantThatIgnoresADefragmentation() {
        assertNoticed(
                backups -> BackupMutations.source(
                        backups,
                        (method, arguments, call) -> method.equals("isDefragmenting") ? false : call.with(arguments)),
                this::hangingUploadGivesWayToADefragmentation,
                "defragmented");
    }

    @Test
    void hangingUploadIsReportedAndRetried() {
        start("--backup-snapshot-interval=5s");
        var leader = hangUpload();
        var last = status(leader).lastSnapshot();
        pass(65);
        assertThat(problems(leader)).contains("no progress for a minute");
        pass(140);
        assertThat(problems(leader)).isEmpty();
        assertThat(status(leader).lastSnapshot()).isNotEqualTo(last);
    }

    // ------------------------------------------------------------ health

    @ParameterizedTest
    @CsvSource({"false, 0", "false, 3", "true, 0", "true, 1", "true, 3"})
    void lostWritesAreReportedUntilTheirTimelineIsMoved(boolean force, int lost) throws IOException {
        start();
        work(2, cluster.leader());
        pass(10);
        var old = status(cluster.leader()).timeline();
        var copies = cluster.machines().stream().map(Machine::files).toList().iterator();
        work(lost, cluster.leader());
        cluster.machines().forEach(cluster::kill);
        cluster.machines().forEach(machine -> machine.setFiles(copies.next()));
        var machines = force ? List.of(cluster.forced(cluster.machines().get(0))) : cluster.machines();
        var members = new ArrayList<KvorumMember>();
        for (int start = 0; start < 2; start++) {
            machines.subList(0, start * machines.size()).forEach(cluster::kill);
            machines.forEach(machine -> assertThat(machine.start()).isEmpty());
            pass(10);
            machines.forEach(Machine::hasNewMember);
            members.clear();
            machines.forEach(machine -> members.add(machine.member().orElseThrow()));
            work(15, members.get(0));
            assertThat(members.stream().anyMatch(member -> problems(member).contains("restore --timeline " + old)))
                    .isEqualTo(lost > 0);
        }
        if (lost > 0) {
            // A rule that deletes old objects removes this one first.
            cluster.target().objects().keySet().removeIf(name -> name.startsWith("timelines/" + old));
            work(10, members.get(0));
            assertThat(members).anyMatch(member -> problems(member).contains("restore --timeline " + old));
            cluster.target().objects().keySet().removeIf(name -> name.startsWith(old));
            // Older timelines are polled once a minute.
            pass(60);
        }
        long revision = work(10, members.get(0));
        assertThat(members).allMatch(member -> problems(member).isEmpty());
        assertThat(latest()).isEqualTo(revision);
    }

    @Test
    void idleMemberWhosePollHangsDoesNotClaimHealth() {
        start();
        pass(10);
        var leader = cluster.leader();
        cluster.machineOf(leader).stallLoop("kvorum-backup-log", Duration.ofMinutes(5));
        pass(130);
        assertThat(problems(leader)).contains("is unreachable");
    }

    @Test
    void memberDoesNotBackUpToItsOwnDiskWhenTheMountIsMissing() {
        start("--backup-to=file:///mnt/backup");
        var machine = cluster.machineOf(cluster.leader());
        work(3, cluster.leader());
        cluster.kill(machine);
        var all = machine.files();
        machine.environment().disk().setContent(Path.of("/mnt"), null);
        var member = run(machine);
        work(30, member);
        assertThat(machine.files().keySet()).as("own disk").noneMatch(path -> path.startsWith("/mnt"));
        assertThat(problems(member)).contains("is missing in file:///mnt/backup", "is mounted");

        all.forEach((path, content) -> {
            if (path.startsWith("/mnt")) {
                machine.environment().disk().setContent(path, content.toByteArray());
            }
        });
        work(20, member);
        assertThat(problems(member)).isEmpty();
    }

    /** The doctor and an alert look for this. */
    @Test
    void membersWithoutASharedDirectoryAllWriteAndSeeDifferentSnapshots() {
        start("--backup-to=file:///mnt/backup");
        pass(60);
        assertThat(cluster.members()).allMatch(member -> status(member).writing());
        assertThat(cluster.members())
                .map(member -> status(member).lastSnapshot())
                .doesNotHaveDuplicates();
    }

    @Test
    void newRecipientsGetASnapshotAtOnce() {
        start();
        cluster.setFlag("--backup-recipients=" + RECIPIENT);
        var follower = follower();
        cluster.kill(follower);
        var member = run(follower);
        pass(10);
        assertThat(problems(member)).as("recipients").contains("different --backup-recipients");

        restartAll(files -> files);
        pass(20);
        assertThat(objects()).filteredOn(name -> name.endsWith(".db.zst.age")).hasSize(1);
        assertThat(cluster.members()).allMatch(each -> problems(each).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/snapshots/", "/log/"})
    void lossOfTheNewestObjectOfAnIdleClusterIsReportedAndRepaired(String directory) throws IOException {
        start();
        var leader = cluster.leader();
        long revision = work(3, leader);
        cluster.machineOf(leader).stallLoop("kvorum-backup-snapshot", Duration.ofSeconds(90));
        pass(10);
        var newest = objects().stream()
                .filter(name -> name.contains(directory) && name.endsWith(".zst"))
                .max(String::compareTo);
        cluster.target().objects().remove(newest.orElseThrow());
        pass(65);
        assertThat(cluster.members()).allMatch(member -> problems(member).contains("a restore would fail"));
        pass(30);
        assertThat(latest()).isEqualTo(revision);
        assertThat(cluster.members()).allMatch(member -> problems(member).isEmpty());
    }

    // ------------------------------------------------------------ clocks

    private void setClocks(Duration offset) {
        cluster.machines().forEach(machine -> machine.environment().setWallClockOffset(offset));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1, 10_000})
    void shortClockStepLeavesNoTrace(int hours) throws IOException {
        start();
        var clock = cluster.spare().environment().clock();
        var revisions = new HashMap<Instant, Long>();
        for (int second = 0; second < 12; second++) {
            setClocks(Duration.ofHours(4 <= second && second < 8 ? hours : 0));
            long revision = work(1, cluster.leader());
            revisions.put(clock.instant().minusMillis(500), revision);
        }
        work(6, cluster.leader());
        assertThat(timelines().get(0).snapshots()).hasSize(1);
        for (var each : revisions.entrySet()) {
            var machine = cluster.spare();
            try (var backup = machine.readBackup()) {
                machine.restore(backup, backup.plan(new RecoveryTarget.Time(each.getKey()), ""));
            }
            var file = Objects.requireNonNull(machine.environment().disk().contentOf(Database.FILE));
            assertThat(new Database(file).state().revision()).isEqualTo(each.getValue());
        }
    }

    @Test
    void retentionDeletesNothingByAClockThatHasJumped() {
        start("--backup-snapshot-interval=10s", "--backup-retention-log=1h", "--backup-retention-age=1h");
        work(60, cluster.leader());
        var before = objects();
        setClocks(Duration.ofDays(365));
        work(120, cluster.leader());
        assertThat(objects()).as("nothing is deleted").containsAll(before);
        restartAll(files -> files);
        work(30, cluster.leader());
        setClocks(Duration.ZERO);
        work(60, cluster.leader());
        assertThat(objects()).as("nothing is deleted").containsAll(before);
        pass(30);
        var settled = objects();
        pass(100);
        assertThat(objects())
                .as("snapshots of the future cause no further ones")
                .isEqualTo(settled);
    }

    @Test
    void mutantThatDeletesByEveryClock() {
        assertNoticed(
                BackupMutations::believesEveryClockStep,
                this::retentionDeletesNothingByAClockThatHasJumped,
                "nothing is deleted");
    }

    @Test
    void mutantThatForgetsTheTargetOfItsTimeline() {
        var starts = new int[1];
        assertNoticed(
                backups -> BackupMutations.opening(backups, (method, arguments, call) -> {
                    // The same directory by another URL.
                    var url = "file:///mnt/backup" + "/".repeat(++starts[0]);
                    arguments[0] = ((MemberSettings) Objects.requireNonNull(arguments[0])).with(Setting.BACKUP_TO, url);
                    return call.with(arguments);
                }),
                this::memberDoesNotBackUpToItsOwnDiskWhenTheMountIsMissing,
                "own disk");
    }

    @Test
    void mutantThatIgnoresNewRecipients() {
        assertNoticed(
                backups -> BackupMutations.opening(backups, (method, arguments, call) -> {
                    arguments[0] = ((MemberSettings) Objects.requireNonNull(arguments[0]))
                            .with(Setting.BACKUP_RECIPIENTS, List.of());
                    return call.with(arguments);
                }),
                this::newRecipientsGetASnapshotAtOnce,
                "recipients");
    }
}
