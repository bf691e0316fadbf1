// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.api.backup.BackupRepository.Progress;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.backup.Timeline;
import org.kvorum.api.backup.Timeline.Origin;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.BackupRange;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.checker.history.Response;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.Command;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.WriteBatch;

/** The cases of the continuous backup that need a script. Most are ways in which other tools have failed. */
@Tag("full")
final class BackupSimTest {
    private static final RecoveryTarget LATEST = new RecoveryTarget.Latest();
    private static final String[] RARE_SNAPSHOTS = {
        "--backup-log-interval=1s",
        "--backup-snapshot-interval=1h",
        "--backup-retention-log=24h",
        "--backup-verify-interval=0s"
    };

    private ScriptedCluster cluster = start(Mixture.backups());

    private static ScriptedCluster start(Mixture mixture, String... flags) {
        var all = Stream.concat(Stream.of(RARE_SNAPSHOTS), Stream.of(flags)).toArray(String[]::new);
        var started =
                new ScriptedCluster(mixture.and(Scenario.SNAPSHOT_COUNT, 10_000).of(1), Sabotage.NONE, all);
        started.await(
                () -> started.leader().diagnostics().backup().lastSnapshot().isPresent());
        return started;
    }

    private long put(String key) {
        return propose(new PutRequest(Bytes.utf8(key), Bytes.utf8("v"), 0, false, false, false));
    }

    private long propose(Command command) {
        assertThat(cluster.succeeds(cluster.leader().propose(command, Caller.process())))
                .isTrue();
        return cluster.leader().keys().revision();
    }

    /** Writes a key, and waits until it is in a chunk of its own. */
    private long putAndWait(String key) {
        long revision = put(key);
        pass(2);
        return revision;
    }

    private void pass(int seconds) {
        cluster.runFor(Duration.ofSeconds(seconds));
    }

    private Database restore(RecoveryTarget recoveryTarget) throws IOException {
        var machine = cluster.spare();
        try (var backup = machine.readBackup()) {
            machine.restore(backup, backup.plan(recoveryTarget, ""));
        } catch (BackupException e) {
            assertThat(machine.environment().disk().files())
                    .as("a failed restore leaves nothing")
                    .isEmpty();
            throw e;
        }
        return new Database(Objects.requireNonNull(machine.environment().disk().contentOf(Database.FILE)));
    }

    private long revisionOf(RecoveryTarget recoveryTarget) throws IOException {
        return restore(recoveryTarget).state().revision();
    }

    private List<Timeline> timelines() throws IOException {
        try (var backup = cluster.spare().readBackup()) {
            return backup.timelines();
        }
    }

    private List<String> objects(String directory) {
        return cluster.target().objects().keySet().stream()
                .filter(name -> name.contains(directory) && name.endsWith(".zst"))
                .toList();
    }

    private String fromEnd(String directory, int back) {
        return objects(directory).get(objects(directory).size() - 1 - back);
    }

    private void flipBit(String object) {
        var content = Objects.requireNonNull(cluster.target().objects().get(object));
        content[content.length / 2] ^= 1;
    }

    private Instant now() {
        return cluster.machines().get(0).environment().clock().instant();
    }

    @Test
    void writeIsInTheTargetWithinTheIntervalAndAnIdleClusterWritesNothing() throws IOException {
        cluster = start(Mixture.backups(), "--backup-snapshot-interval=30s");
        for (int i = 0; i < 5; i++) {
            long revision = put("k" + i);
            pass(1);
            assertThat(revisionOf(LATEST)).isEqualTo(revision);
        }
        var before = Set.copyOf(cluster.target().objects().keySet());
        cluster.kill(cluster.machineOf(cluster.leader()));
        pass(100);
        assertThat(cluster.target().objects().keySet())
                .as("one snapshot for the changes, and its size")
                .hasSize(before.size() + 2);
        pass(100);
        assertThat(cluster.target().objects().keySet()).hasSize(before.size() + 2);
    }

    /** The numbers in backup.md, which decide what an idle backup costs. */
    @Test
    void idleWriterLists36TimesAMinuteAndOtherMembers3Times() {
        cluster = start(Mixture.backups());
        put("k");
        pass(200);
        long before = cluster.target().listings();
        pass(600);
        assertThat((cluster.target().listings() - before) / 10).isBetween(33L, 36L + 2 * 3);
    }

    @Test
    void timeAfterTheEndOfAStoppedBackupIsRefused() throws IOException {
        long saved = putAndWait("a");
        cluster.target().goAway("", Duration.ofHours(1));
        putAndWait("b");

        var recoveryTarget = new RecoveryTarget.Time(now());
        assertThatThrownBy(() -> restore(recoveryTarget))
                .hasMessageContainingAll("it ends earlier", "is revision " + saved);
    }

    @Test
    void clockStepThatLastsMakesTimesAmbiguousButNotIndexes() throws IOException {
        putAndWait("before");
        cluster.machines().forEach(machine -> machine.environment().setWallClockOffset(Duration.ofHours(1)));
        pass(40);
        putAndWait("ahead");
        cluster.machines().forEach(machine -> machine.environment().setWallClockOffset(Duration.ZERO));
        pass(40);
        long wanted = putAndWait("corrected");
        var recoveryTarget = new RecoveryTarget.Time(now());
        pass(1);
        putAndWait("accident");

        var refusal = String.valueOf(catchThrowable(() -> restore(recoveryTarget)));
        assertThat(refusal).contains("is ambiguous in the backup");
        assertThat(revisionOf(
                        new RecoveryTarget.Index(Long.parseLong(refusal.replaceAll(".*--to-index (.*)\\)", "$1")))))
                .isEqualTo(wanted);
    }

    @Test
    void timeAmongWritesWithoutTheFlagIsRefused() throws IOException {
        putAndWait("a");
        restartWith("--backup-to=");
        putAndWait("b");
        var recoveryTarget = new RecoveryTarget.Time(now());
        pass(10);
        restartWith("--backup-to=" + SimTarget.URL);
        pass(10);
        long revision = putAndWait("c");

        assertThat(revisionOf(LATEST)).isEqualTo(revision);
        assertThatThrownBy(() -> restore(recoveryTarget)).hasMessageContaining("has no timestamps for the writes");
    }

    private void restartWith(String flag) {
        cluster.machines().forEach(cluster::kill);
        for (var machine : cluster.machines()) {
            machine.setOwnFlags(flag);
            assertThat(machine.start()).isEmpty();
        }
    }

    @Test
    void planNamesThePositionThatIsRestored() throws IOException {
        put("a");
        long wanted = put("b");
        cluster.runFor(Duration.ofMillis(5));
        var recoveryTarget = new RecoveryTarget.Time(now());
        cluster.runFor(Duration.ofMillis(5));
        putAndWait("c");

        var machine = cluster.spare();
        try (var backup = machine.readBackup()) {
            var plan = backup.plan(recoveryTarget, "");
            assertThat(plan.end().revision()).isEqualTo(wanted);
            assertThat(machine.restore(backup, plan)).isEqualTo(plan.end());
        }
    }

    @Test
    void membersThatEachBeginATimelineLeaveOneHistory() throws IOException {

        var objects = cluster.target().objects();
        var written = new HashMap<String, byte[]>();
        cluster.machines().forEach(machine -> cluster.target().goAway(machine.name(), Duration.ofHours(1)));
        // Each finds the target emptied, and does not see the timeline of the other one.

        for (var machine : cluster.machines().subList(0, 2)) {
            objects.clear();
            cluster.target().goAway(machine.name(), Duration.ZERO);
            IntStream.range(0, 12).forEach(i -> putAndWait("k"));
            cluster.target().goAway(machine.name(), Duration.ofHours(1));
            written.putAll(objects);
        }
        objects.putAll(written);
        cluster.target().setFaulty(false);
        long revision = 0;
        for (int i = 0; i < 40; i++) {
            revision = putAndWait("k");
        }

        assertThat(timelines()).hasSize(2);
        assertThat(revisionOf(LATEST)).isEqualTo(revision);
        assertThat(cluster.members())
                .allMatch(member -> member.diagnostics().backup().problems().isEmpty());
    }

    @Test
    void nextLeaderWritesWhatTheLastOneHasNotAndKeepsItsTime() throws IOException {
        long first = put("first");
        cluster.runFor(Duration.ofMillis(5));
        var between = now();
        cluster.runFor(Duration.ofMillis(5));
        long second = put("second");
        cluster.kill(cluster.machineOf(cluster.leader()));
        pass(5);
        assertThat(timelines())
                .singleElement()
                .satisfies(only -> assertThat(only.spans()).hasSize(1));
        assertThat(revisionOf(LATEST)).isEqualTo(second);
        assertThat(revisionOf(new RecoveryTarget.Time(between))).isEqualTo(first);
    }

    @Test
    void restartedClusterWritesWhatItHadNotAndKeepsItsTime() throws IOException {
        long revision = put("k");
        cluster.runFor(Duration.ofMillis(150));
        var answered = now();
        cluster.machines().forEach(cluster::kill);
        pass(60);
        cluster.machines().forEach(machine -> assertThat(machine.start()).isEmpty());
        pass(10);
        assertThat(timelines()).hasSize(1);
        assertThat(revisionOf(new RecoveryTarget.Time(answered))).isEqualTo(revision);
    }

    @Test
    void followerWritesWhileTheLeaderCannotAndThenStandsBy() throws IOException {
        var leader = cluster.leader();
        cluster.target().goAway(cluster.machineOf(leader).name(), Duration.ofSeconds(30));
        long revision = put("k");
        pass(15);
        assertThat(revisionOf(LATEST)).isEqualTo(revision);
        assertThat(leader.diagnostics().backup().problems())
                .singleElement()
                .asString()
                .contains("is unreachable");
        for (int i = 0; i < 40; i++) {
            revision = putAndWait("k");
        }
        assertThat(cluster.members())
                .filteredOn(member -> member.diagnostics().backup().writing())
                .containsExactly(leader);
        assertThat(leader.diagnostics().backup().problems()).isEmpty();
        assertThat(revisionOf(LATEST)).isEqualTo(revision);
    }

    @Test
    void lostPartOfTheLogBeginsATimelineAndIsNeverPassedOver() throws IOException {
        cluster = start(Mixture.backups().and(Scenario.SMALL_HEAP, true));
        long last = putAndWait("k");
        cluster.target().goAway("", Duration.ofSeconds(60));
        for (int i = 0; i < 30; i++) {
            assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), "big", 60_000)))
                    .isTrue();
        }
        var lost = now();
        pass(1);
        long revision = put("k");
        pass(90);
        assertThat(timelines()).extracting(Timeline::origin).containsExactly(Origin.NEW, Origin.CONTINUED);
        assertThat(revisionOf(LATEST)).isEqualTo(revision);
        for (var recoveryTarget : List.of(new RecoveryTarget.Time(lost), new RecoveryTarget.Revision(last + 1))) {
            assertThatThrownBy(() -> restore(recoveryTarget))
                    .hasMessageContaining("The closest earlier recovery point is revision " + last)
                    .hasMessageContaining("The next is revision " + revision);
        }
    }

    @Test
    void leasesAndUsersAreThoseOfTheRecoveryTargetAndNoLeaseEndsInTheReplay() throws IOException {
        propose(new LeaseGrantRequest(5, 77));
        propose(new AuthCommand.UserAdd("ann", true, ""));
        long leased = propose(new PutRequest(Bytes.utf8("k"), Bytes.utf8("v"), 77, false, false, false));
        propose(new AuthCommand.UserDelete("ann"));
        pass(20);
        Function<Database, List<Bucket>> buckets = database -> assertDoesNotThrow(database::records).stream()
                .map(WriteBatch.Write::bucket)
                .toList();
        var then = restore(new RecoveryTarget.Revision(leased));
        assertThat(then.state().kvs()).hasSize(1);
        assertThat(buckets.apply(then)).contains(Bucket.LEASE, Bucket.AUTH_USERS);
        var later = restore(LATEST);
        assertThat(later.state()).isEqualTo(new Response.Ranged(leased + 1, List.of(), 0));
        assertThat(buckets.apply(later)).doesNotContain(Bucket.LEASE, Bucket.AUTH_USERS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"corrupt", "truncated", "missing"})
    void badChunkNamesTheEndOfTheRecoveryWindow(String kind) throws IOException {
        long good = putAndWait("a");
        putAndWait("b");
        putAndWait("c");
        var object = fromEnd("/log/", 1);
        switch (kind) {
            case "corrupt" -> flipBit(object);
            case "truncated" ->
                cluster.target().objects().computeIfPresent(object, (name, all) -> Arrays.copyOf(all, 9));
            default -> cluster.target().objects().remove(object);
        }
        assertThatThrownBy(() -> restore(LATEST))
                .hasMessageContaining(kind)
                .hasMessageContaining("The closest earlier recovery point is revision " + good + " at ");
        assertThatThrownBy(this::verify).hasMessageContaining(kind).hasMessageContaining("revision " + good);
        var advice = String.valueOf(catchThrowable(() -> restore(LATEST))).replaceAll(".*--to-index (.*)\\)", "$1");
        assertThat(revisionOf(new RecoveryTarget.Index(Long.parseLong(advice)))).isEqualTo(good);
    }

    private BackupRepository.Verification verify() throws IOException {
        try (var backup = cluster.spare().readBackup()) {
            return backup.verify("", Path.of("/scratch"), Progress.NONE);
        }
    }

    private void assertAllReadersRefuse(String text) {
        assertThatThrownBy(this::timelines, "list: %s", text).hasMessageContaining(text);
        assertThatThrownBy(() -> restore(LATEST), "restore: %s", text).hasMessageContaining(text);
        assertThatThrownBy(this::verify, "verify: %s", text).hasMessageContaining(text);
        var range = new BackupRange(KeyRange.prefix(Bytes.utf8("k")), 0, LATEST);
        var undo = cluster.leader().keys().rangeBackup(range, Caller.process());
        cluster.await(undo::isDone);
        assertThatThrownBy(undo::join, "undo: %s", text).hasMessageContaining(text);
    }

    @Test
    void everyObjectWithAnUnknownNameIsAnError() throws IOException {
        long revision = putAndWait("k");
        var objects = cluster.target().objects();
        for (var name : List.copyOf(objects.keySet())) {
            var changed = new TreeSet<>(List.of(name + ".v2", name + "_x"));
            for (var field : List.of("_x", "_0123abcd", "_x_y")) {
                changed.add(name.replaceFirst("\\.(log|db|txt)", field + "$0"));
            }
            for (var directory : List.of("/", "/deltas/")) {
                changed.add(name.replaceFirst("/(log|snapshots)/", directory));
            }
            changed.remove(name);
            for (var unknown : changed) {
                objects.put(unknown, new byte[1]);
                assertAllReadersRefuse("unknown object");
                objects.remove(unknown);
            }
        }
        assertThat(revisionOf(LATEST)).isEqualTo(revision);
    }

    @Test
    void newerFormatIsRefusedAndNothingChanges() throws IOException {
        cluster = start(
                Mixture.backups(),
                "--backup-snapshot-interval=3s",
                "--backup-retention-log=5s",
                "--backup-verify-interval=4s");
        IntStream.range(0, 5).forEach(i -> putAndWait("k"));
        var objects = cluster.target().objects();
        assertThat(objects).containsKey("timelines/format-1");
        var newer = Set.of("timelines/format-2", "timelines/a-new-kind");
        newer.forEach(name -> objects.put(name, new byte[1]));
        var before = Set.copyOf(objects.keySet());
        pass(6);

        assertAllReadersRefuse("has format version 2");
        putAndWait("k");
        restartWith("--backup-retention-age=1s");
        long revision = putAndWait("k");
        pass(30);

        assertThat(objects.keySet()).isEqualTo(before);
        assertThat(cluster.members())
                .allMatch(member ->
                        member.diagnostics().backup().problems().toString().contains("has format version 2"));
        objects.keySet().removeAll(newer);
        pass(15);
        assertThat(revisionOf(LATEST)).isEqualTo(revision);
    }

    @Test
    void memberNoticesAMissingChunkAndWritesASnapshot() throws IOException {
        putAndWait("a");
        long revision = putAndWait("b");
        cluster.target().objects().remove(fromEnd("/log/", 1));
        pass(130);
        assertThat(objects("/snapshots/")).hasSize(2);
        assertThat(cluster.leader().diagnostics().backup().recentGap()).contains("are missing");
        assertThat(revisionOf(LATEST)).isEqualTo(revision);
    }

    @Test
    void membersThatAllLackATimelineBeginOnlyOne() throws IOException {
        var leader = cluster.machineOf(cluster.leader());
        cluster.target().objects().clear();
        cluster.target().goAway(leader.name(), Duration.ofSeconds(100));
        cluster.target().goAway("", Duration.ofSeconds(20));
        long revision = put("k");
        pass(130);
        assertThat(timelines()).hasSize(1);
        assertThat(revisionOf(LATEST)).isEqualTo(revision);
    }

    @Test
    void memberNoticesACutSnapshotAndWritesAnother() throws IOException {
        long revision = putAndWait("a");
        cluster.target().objects().computeIfPresent(fromEnd("/snapshots/", 0), (name, all) -> Arrays.copyOf(all, 100));
        assertThatThrownBy(() -> restore(LATEST)).hasMessageContaining("is corrupt or truncated");
        pass(130);
        assertThat(revisionOf(LATEST)).isEqualTo(revision);
    }

    @Test
    void lostPartsOfTheNewestTimelineNeverLeadToAnOlderOne() throws IOException {
        putAndWait("a");
        pass(10);
        cluster.machines().forEach(cluster::kill);
        var forced = cluster.forced(cluster.machines().get(0));
        forced.environment().setWallClockOffset(Duration.ofHours(-1));
        assertThat(forced.start()).isEmpty();
        pass(10);
        forced.hasNewMember();
        var member = forced.member().orElseThrow();
        assertThat(cluster.succeeds(ScriptedCluster.put(member, "b", 1))).isTrue();
        pass(2);
        long revision = member.keys().revision();
        assertThat(revisionOf(LATEST)).as("with a clock that is behind").isEqualTo(revision);

        var newest = timelines().get(1).id();
        var objects = cluster.target().objects();
        var all = Map.copyOf(objects);
        objects.keySet().removeIf(name -> name.startsWith("timelines/"));
        assertThatThrownBy(() -> restore(LATEST))
                .as("nothing shows which is the successor")
                .hasMessageContaining("--timeline " + newest);
        objects.putAll(all);
        objects.keySet().removeIf(name -> name.startsWith(newest));
        assertThatThrownBy(() -> restore(LATEST)).hasMessageContaining("no usable snapshot");
    }

    @Test
    void writesBeforeTheFirstAnswerOfTheTargetCanBeRestored() throws IOException {
        cluster.machines().forEach(machine -> {
            cluster.kill(machine);
            machine.setFiles(Map.of());
        });
        cluster.target().objects().clear();
        cluster.target().goAway("", Duration.ofSeconds(8));
        cluster.machines().forEach(machine -> assertThat(machine.start()).isEmpty());
        cluster.await(() -> cluster.members().size() == 3);
        long first = put("a");
        put("b");
        pass(20);
        assertThat(revisionOf(new RecoveryTarget.Revision(first))).isEqualTo(first);
    }

    @Test
    void memberBeginsAgainInATargetThatWasEmptied() throws IOException {
        long revision = putAndWait("a");
        cluster.target().objects().clear();
        pass(130);
        assertThat(revisionOf(LATEST)).isEqualTo(revision);
    }

    @Test
    void restoreGoesAroundACorruptSnapshotAndAroundOneThatIsNewerThanItsName() throws IOException {
        cluster = start(Mixture.backups(), "--backup-snapshot-interval=3s");
        long revision = 0;
        for (int i = 0; objects("/snapshots/").size() < 4; i++) {
            revision = putAndWait("k" + i);
        }
        var objects = cluster.target().objects();
        objects.put(
                fromEnd("/snapshots/", 1),
                Objects.requireNonNull(objects.get(fromEnd("/snapshots/", 0))).clone());
        flipBit(fromEnd("/snapshots/", 0));
        for (long wanted = 2; wanted <= revision; wanted++) {
            assertThat(revisionOf(new RecoveryTarget.Revision(wanted))).isEqualTo(wanted);
        }
        assertThat(revisionOf(LATEST)).isEqualTo(revision);
        assertThatThrownBy(this::verify).hasMessageContaining(fromEnd("/snapshots/", 0));
    }

    @Test
    void verificationComparesTheHashAndADrillWritesNothing() throws IOException {
        putAndWait("a");
        var before = Set.copyOf(cluster.target().objects().keySet());
        int hash = verify().hash().orElseThrow();
        restore(LATEST);
        assertThat(cluster.target().objects().keySet()).isEqualTo(before);
        var snapshot = fromEnd("/snapshots/", 0);
        var objects = cluster.target().objects();
        objects.put(snapshot.replace("_" + Integer.toUnsignedString(hash) + "_", "_7_"), objects.remove(snapshot));
        assertThatThrownBy(this::verify).hasMessageContaining("but the member recorded 7");
        assertThatThrownBy(() -> restore(LATEST)).hasMessageContaining("but the member recorded 7");
    }

    @Test
    void memberReplacesASnapshotThatFailsItsVerification() throws IOException {
        cluster = start(Mixture.backups(), "--backup-verify-interval=20s");
        long revision = putAndWait("a");
        cluster.await(
                () -> cluster.leader().diagnostics().backup().lastVerification().isPresent());
        flipBit(fromEnd("/snapshots/", 0));
        pass(200);
        assertThat(timelines().get(0).snapshots())
                .extracting(Timeline.Snapshot::usable)
                .containsExactly(false, true);
        assertThat(cluster.leader().diagnostics().backup().problems()).isEmpty();
        assertThat(verify().end().revision()).isEqualTo(revision);
    }

    @Test
    void clusterOnOlderDisksBeginsATimelineOfItsOwn() throws IOException {
        long shared = putAndWait("shared");
        pass(10);
        var copies = cluster.machines().stream().map(Machine::files).toList();
        for (int i = 0; i < 10; i++) {
            putAndWait("lost" + i);
        }
        var old = Set.copyOf(cluster.target().objects().keySet());
        for (int i = 0; i < copies.size(); i++) {
            cluster.kill(cluster.machines().get(i));
            cluster.machines().get(i).setFiles(copies.get(i));
        }
        cluster.machines().forEach(machine -> assertThat(machine.start()).isEmpty());
        pass(10);
        putAndWait("new");
        var timelines = timelines();
        assertThat(timelines).extracting(Timeline::origin).containsExactly(Origin.NEW, Origin.FORKED);
        assertThat(timelines.get(1).parent()).isEqualTo(timelines.get(0).id());
        assertThat(cluster.target().objects().keySet())
                .filteredOn(name -> name.startsWith(timelines.get(0).id()))
                .allMatch(old::contains);
        assertThat(revisionOf(LATEST)).isEqualTo(shared + 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void undoReadsBeforeAGapOnlyWhatTheClusterHasKept(boolean rolledBack) throws IOException {
        cluster = start(
                Mixture.backups().and(Scenario.SMALL_HEAP, true),
                "--snapshot-count=10",
                "--snapshot-catchup-entries=1");
        long shared = putAndWait("shared");
        pass(70);
        var copies = cluster.machines().stream().map(Machine::files).toList();
        long doubtful = putAndWait("doubtful");
        cluster.target().goAway("", Duration.ofSeconds(60));
        for (int i = 0; rolledBack && i < copies.size(); i++) {
            cluster.kill(cluster.machines().get(i));
            cluster.machines().get(i).setFiles(copies.get(i));
        }
        if (rolledBack) {
            cluster.machines().forEach(machine -> assertThat(machine.start()).isEmpty());
        }
        pass(10);
        for (int i = 0; i < 40; i++) {
            assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), "big", 60_000)))
                    .isTrue();
        }
        pass(90);
        assertThat(timelines()).extracting(Timeline::origin).containsExactly(Origin.NEW, Origin.CONTINUED);

        assertThat(readBackup("shared", shared).join().count()).isEqualTo(1);
        var read = readBackup("doubtful", doubtful);
        if (rolledBack) {
            assertThatThrownBy(read::join).hasMessageContaining("a rollback may have discarded it");
        } else {
            assertThat(read.join().count()).isEqualTo(1);
        }
    }

    private CompletableFuture<RangeResult.Rows> readBackup(String key, long revision) {
        var range = new BackupRange(KeyRange.single(Bytes.utf8(key)), 0, new RecoveryTarget.Revision(revision));
        var rows = cluster.leader().keys().rangeBackup(range, Caller.process());
        cluster.await(rows::isDone);
        return rows;
    }

    @Test
    void forcedClusterBeginsATimelineAlthoughItsLogMatches() throws IOException {
        putAndWait("a");
        pass(10);
        cluster.machines().forEach(cluster::kill);
        var forced = cluster.forced(cluster.machines().get(0));
        assertThat(forced.start()).isEmpty();
        pass(10);
        assertThat(timelines()).extracting(Timeline::origin).containsExactly(Origin.NEW, Origin.FORKED);
    }

    @Test
    void retentionKeepsItsWindowAndThinsOlderSnapshots() throws IOException {
        cluster = start(
                Mixture.backups(),
                "--backup-snapshot-interval=10s",
                "--backup-retention-log=30s",
                "--backup-retention-age=0s");
        var revisions = new ArrayList<Long>();
        for (int i = 0; i < 90; i++) {
            revisions.add(putAndWait("k"));
        }
        for (long revision : revisions.subList(revisions.size() - 15, revisions.size())) {
            assertThat(revisionOf(new RecoveryTarget.Revision(revision))).isEqualTo(revision);
        }
        assertThat(objects("/snapshots/")).hasSizeLessThan(11);
        assertThat(revisionOf(new RecoveryTarget.Revision(1)))
                .as("the first snapshot of the day")
                .isEqualTo(1);
        assertThatThrownBy(() -> restore(new RecoveryTarget.Revision(20))).hasMessageContaining("The next is");
    }
}
