// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.kvorum.simulator.Interception.wrap;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.kvorum.api.backup.BackupFactory;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.api.backup.BackupRepository.Progress;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.backup.Timeline;
import org.kvorum.api.extension.MemberExtension;
import org.kvorum.api.member.BackupStatus;
import org.kvorum.checker.history.History;
import org.kvorum.checker.history.Outcome;
import org.kvorum.checker.history.Response;
import org.kvorum.command.Envelope;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;

/**
 * Restores random points in time from the backup while the cluster works. Each state goes into the history, so the
 * checker compares it with the model. A time must have all puts that were answered before it, and none that came later.
 */
final class Restores {
    /** How far back the members keep every point in time. */
    static final Duration RETENTION = Duration.ofSeconds(5);

    private static final long MILLI = 1_000_000;

    /** The revision that a restore has given for a time of the clients' clock. */
    private record Timed(long nanos, long revision) {}

    /** A point in time that could be reached. */
    private record Reached(String timeline, Position position) {}

    private final World world;
    private final Run run;
    private final Supplier<Machine> spares;
    private final Dice dice;
    private final boolean trueClocks;
    private final boolean exactTimes;
    private final List<Timed> timed = new ArrayList<>();
    private final List<Reached> reached = new ArrayList<>();
    private long lastIndex;

    Restores(World world, Run run, Supplier<Machine> spares) {
        this.spares = spares;
        this.world = world;
        this.run = run;
        this.dice = world.dice("restores");
        this.trueClocks = run.scenario.get(Scenario.CLOCK_DRIFT) == 0 && !run.scenario.has(Fault.CLOCK_JUMP);
        // During a step, a write counts from when it is applied.
        this.exactTimes = trueClocks && !run.scenario.get(Scenario.BACKUP_MISTAKES);
    }

    /** Returns backups that check that every command has the time of its proposal, whoever has made it. */
    static BackupFactory checked(Run run, BackupFactory backups) {
        return wrap(BackupFactory.class, backups, (name, given, open) -> {
            var opened = open.with(given);
            return opened instanceof MemberExtension backup
                    ? wrap(MemberExtension.class, backup, (method, arguments, call) -> {
                        if (method.equals("applied") && arguments[0] instanceof Entry entry && lacksTime(entry)) {
                            run.violation("backup", "an entry has no time: " + Envelope.decode(entry.data()));
                        }
                        return call.with(arguments);
                    })
                    : opened;
        });
    }

    private static boolean lacksTime(Entry entry) {
        return entry.type() == EntryType.NORMAL
                && !entry.data().isEmpty()
                && Envelope.proposedMillis(entry.data()) == 0;
    }

    void start() {
        world.loop().schedule(dice.millis(500, 4000), () -> {
            attempt(this::restoreAny);
            start();
        });
    }

    private interface Step {
        void run(Machine machine, BackupRepository backup) throws IOException;
    }

    private void attempt(Step step) {
        var machine = spares.get();
        try (var backup = machine.readBackup()) {
            step.run(machine, backup);
        } catch (IOException e) {
            world.violation("backup", "a restore fails: " + World.stack(e));
        }
    }

    private List<Timeline> own(BackupRepository backup) throws IOException {
        return backup.timelines().stream()
                .filter(timeline -> run.target.isWrittenNow(timeline.id())
                        && !timeline.spans().isEmpty())
                .toList();
    }

    private void restoreAny(Machine machine, BackupRepository backup) throws IOException {
        var timelines = own(backup);
        checkRetention(timelines, machine.environment().clock().instant());
        if (timelines.isEmpty()) {
            return;
        }
        var timeline = dice.oneOf(timelines);
        var span = dice.oneOf(timeline.spans());
        long from = span.from().time().toEpochMilli();
        long to = span.to().time().toEpochMilli();
        if (exactTimes && from < to && dice.chance(0.5)) {
            var time = Instant.ofEpochMilli(dice.between(from, to - 1));
            long revision = restore(machine, backup, new RecoveryTarget.Time(time), timeline.id());
            long ago = Duration.between(time, machine.environment().clock().instant())
                    .toNanos();
            timed.add(new Timed(run.simulation.nanos() - ago, revision));
            world.trace().count("restores of a time");
        } else if (span.from().revision() <= span.to().revision()) {
            long wanted = dice.between(span.from().revision(), span.to().revision());
            require(restore(machine, backup, new RecoveryTarget.Revision(wanted), timeline.id()), wanted);
            world.trace().count("restores of a revision");
        }
    }

    /** Checks that no point in time within the retention is lost again, and that the latest one never goes back. */
    private void checkRetention(List<Timeline> timelines, Instant now) {
        reached.removeIf(each -> !trueClocks || each.position.time().isBefore(now.minus(RETENTION)));
        for (var each : reached) {
            long index = each.position.index();
            if (timelines.stream()
                    .flatMap(timeline -> timeline.spans().stream())
                    .noneMatch(span ->
                            span.from().index() <= index && index <= span.to().index())) {
                world.violation("backup", "a point in time within the retention is lost: " + each);
            }
        }
        long last = 0;
        for (var timeline : timelines) {
            for (var span : timeline.spans()) {
                reached.add(new Reached(timeline.id(), span.to()));
                last = Math.max(last, span.to().index());
            }
        }
        if (last < lastIndex) {
            world.violation("backup", "the backup reached the index " + lastIndex + ", but now only " + last);
        }
        lastIndex = last;
    }

    private long restore(Machine machine, BackupRepository backup, RecoveryTarget recoveryTarget, String timeline)
            throws IOException {
        var position = machine.restore(backup, backup.plan(recoveryTarget, timeline));
        var state =
                new Database(Objects.requireNonNull(machine.environment().disk().contentOf(Database.FILE))).state();
        require(state.revision(), position.revision());
        if (world.startRevision() <= state.revision()) {
            world.recordState(world.clock().now(), state);
        }
        return state.revision();
    }

    private void require(long revision, long wanted) {
        if (revision != wanted) {
            world.violation("backup", "a restore gives the revision " + revision + " instead of " + wanted);
        }
    }

    /** Returns whether all members say that the backup has all writes, and is well. */
    boolean isComplete() {
        var statuses = world.machines().stream()
                .flatMap(machine -> machine.member().stream())
                .map(member -> member.diagnostics().backup())
                .toList();
        if (statuses.stream().anyMatch(status -> status.problems().toString().contains("requires --timeline"))) {
            run.target.deleteOverlappingTimelines();
        }
        return statuses.stream()
                        .anyMatch(status ->
                                status.writing() && status.lastSnapshot().isPresent())
                && statuses.stream().map(BackupStatus::timeline).distinct().count() == 1
                && statuses.stream().allMatch(Restores::isCurrent);
    }

    /** Returns whether a member claims that its last write can be restored. An earlier loss does not affect that. */
    static boolean isCurrent(BackupStatus status) {
        return status.lag().isZero()
                && status.problems().stream().allMatch(problem -> problem.contains("entries that this cluster lacks"));
    }

    /** Checks that the latest point in time has at least this revision, and that the backup can be verified. */
    void checkLatest(long least) {
        attempt((machine, backup) -> {
            var latest = new RecoveryTarget.Latest();
            var own = world.machines()
                    .get(0)
                    .member()
                    .orElseThrow()
                    .diagnostics()
                    .backup()
                    .timeline();
            var timeline = backup.plan(latest, "").timeline();
            long revision = restore(machine, backup, latest, timeline);
            if (revision < least || !timeline.equals(own)) {
                world.violation(
                        "backup",
                        "the latest point in time is " + revision + " of " + timeline + ", not " + least + " of "
                                + own);
            }
            world.trace().count("verifications of the backup");
            backup.verify(timeline, Path.of("/scratch"), Progress.NONE);
        });
    }

    /** Returns the plan for the last point in time that this cluster has backed up. */
    Optional<BackupRepository.Plan> last() throws IOException {
        try (var backup = spares.get().readBackup()) {
            var timelines = own(backup);
            if (timelines.isEmpty()) {
                return Optional.empty();
            }
            var timeline = timelines.get(timelines.size() - 1);
            var span = timeline.spans().get(timeline.spans().size() - 1);
            var recoveryTarget = new RecoveryTarget.Revision(
                    Math.max(span.from().revision(), span.to().revision()));
            return Optional.of(backup.plan(recoveryTarget, timeline.id()));
        }
    }

    /** Compares the restored times with the times of the puts. The backup counts in milliseconds. */
    void judge(History history) {
        for (var put : history.operations()) {
            if (put.outcome() instanceof Outcome.Done done && done.response() instanceof Response.Written written) {
                for (var restore : timed) {
                    boolean has = written.revision() <= restore.revision;
                    if (has ? restore.nanos + 2 * MILLI < put.invokedAt() : put.respondedAt() < restore.nanos - MILLI) {
                        world.violation(
                                "backup",
                                "the restore of " + restore + (has ? " has the later " : " lacks the earlier ") + put);
                    }
                }
            }
        }
    }
}
