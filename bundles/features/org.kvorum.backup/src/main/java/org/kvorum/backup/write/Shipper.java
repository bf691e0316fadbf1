// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.Timeline.Origin;
import org.kvorum.backup.format.Catalog;
import org.kvorum.backup.format.Chunk;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.read.MemberReader;
import org.kvorum.backup.write.LogMatcher.Match;
import org.kvorum.backup.write.OwnTimeline.Poll;
import org.kvorum.backup.write.ProblemReporter.Step;
import org.kvorum.concurrent.EventLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the target, and does what its {@link ShipperState} says: begins a timeline, writes the log, or nothing. Its
 * durable state is the {@link org.kvorum.backup.format.Ancestry}. Log loop.
 */
final class Shipper {
    private static final Logger LOG = LoggerFactory.getLogger(Shipper.class);
    private static final long LATE_NANOS = Duration.ofMinutes(1).toNanos();

    private static final String NOT_FOUND = "the backup does not contain the data of this member yet";

    /**
     * The state, and what has led to it.
     *
     * @param sinceNanos when it was entered
     * @param writer see {@link WriterPolicy}
     * @param poll the last poll; {@code null} before the first one
     */
    private record Phase(
            ShipperState state,
            long sinceNanos,
            boolean writer,
            @Nullable Poll poll) {}

    private final BackupContext context;
    private final Catalog catalog;
    private final EventLoop loop;
    private final OwnTimeline timeline;
    private final SnapshotWriter snapshotWriter;
    private final MaintenanceScheduler maintenance;
    private final PollSchedule polling;

    private volatile Phase phase;

    /** Why a restore would fail now, by the last step. */
    private volatile List<String> findings = List.of(NOT_FOUND);

    private long uploadNanos;

    /** Since when this member could begin the timeline that is missing. */
    private OptionalLong readyNanos = OptionalLong.empty();

    /** The head at the poll before the last one. Later entries are kept, to compare them with other writers'. */
    private long comparedIndex;

    Shipper(
            BackupContext context,
            Catalog catalog,
            EventLoop loop,
            SnapshotWriter snapshotWriter,
            MemberReader reader) {
        this.context = context;
        this.catalog = catalog;
        this.loop = loop;
        this.timeline = new OwnTimeline(context, catalog);
        this.snapshotWriter = snapshotWriter;
        this.polling = new PollSchedule(context.options(), context.environment().ticker());
        this.maintenance = new MaintenanceScheduler(context, loop, snapshotWriter, reader, polling::request);
        this.phase = new Phase(ShipperState.SEARCHING, context.nanos(), false, null);
    }

    /** Any thread. */
    boolean isWriting() {
        var state = phase.state;
        return state == ShipperState.WRITING || state == ShipperState.BEGINNING;
    }

    /** Any thread. */
    Optional<Contents> recent() {
        return timeline.recent();
    }

    /** Returns why a restore would fail now, apart from the steps that have failed; any thread. */
    List<String> findings() {
        return findings;
    }

    /** Returns whether the findings are too old to rely on; any thread. */
    boolean isStale() {
        return context.options().checkNanos() + LATE_NANOS < polling.ageNanos();
    }

    /** Begins the work; any thread. Blocks to read one small file. */
    void start() {
        if (expectsNewTimeline()) {
            var _ = context.member().joined().thenRun(() -> {
                if (timeline.recent().isEmpty()) {
                    snapshotWriter.captureEarly();
                }
            });
        }
        loop.execute(this::tick);
    }

    private boolean expectsNewTimeline() {
        try {
            return timeline.ancestry().origin() != Origin.CONTINUED;
        } catch (IOException e) {
            context.problems().failed(Step.LOG, "access this member's backup timeline file", e);
            return true;
        }
    }

    private void tick() {
        // The clock must be read to notice a step.
        var _ = context.now();
        boolean more = polling.mayTry() && step(false);
        loop.schedule(more ? Duration.ZERO : Duration.ofNanos(polling.tickNanos()), this::tick);
    }

    /** Writes the entries that wait, before the member stops. */
    void flush() {
        boolean more = isWriting();
        while (more) {
            more = step(true);
        }
    }

    /** Returns whether it has written an object. */
    private boolean step(boolean last) {
        try {
            boolean polls = polling.isDue(context.member().isLeader(), pollNanos());
            if (polls) {
                poll();
            }
            boolean wrote = switch (phase.state) {
                case BEGINNING -> !last && begin(polls);
                case WRITING -> !isLeftBehind() && ship(last);
                case SEARCHING, STANDING_BY, PAUSED, REFUSED, MISSING -> false;
            };
            if (polls || wrote) {
                polling.succeeded();
                context.problems().succeeded(Step.LOG);
                findings = find();
                if (phase.state == ShipperState.WRITING && !last && timeline.canContinue()) {
                    maintenance.consider(
                            timeline.recent().orElseThrow(), timeline.head().index());
                }
            }
            return wrote;
        } catch (IOException | RuntimeException | LinkageError e) {
            context.problems()
                    .failed(Step.LOG, isWriting() ? "write log chunks to the backup" : "poll the backup target", e);
            catalog.reset();
            polling.failed();
            return false;
        }
    }

    /** An old host that boots after a restore has no quorum. Its last entries would make the two histories overlap. */
    private boolean isLeftBehind() {
        var poll = phase.poll;
        return poll != null
                && poll.seemsReplaced()
                && !context.member().joined().isDone();
    }

    private long pollNanos() {
        var options = context.options();
        if (phase.state.isBlocked()) {
            return Math.min(options.pollNanos(), options.checkNanos() / 2);
        }
        var poll = phase.poll;
        if (phase.writer && poll != null && poll.behind()) {
            return 2 * polling.tickNanos();
        }
        if (timeline.recent().filter(recent -> !recent.usable().isEmpty()).isEmpty()) {
            return options.observationNanos() / 5;
        }
        // An idle writer must notice a restore test soon, which looks like its successor until then.
        boolean busy = phase.state == ShipperState.WRITING || context.backlog().hasUnsaved() || !findings.isEmpty();
        return Math.min(busy ? options.pollNanos() : Long.MAX_VALUE, options.checkNanos());
    }

    private void poll() throws IOException {
        boolean thorough = polling.isThorough();
        var before = timeline.recent().map(Contents::name);
        // Another cluster may have begun a timeline at the same time as this one.
        boolean wary = phase.state.isBlocked()
                || (phase.state != ShipperState.STANDING_BY
                        && nanosInState() < context.options().checkNanos());
        var poll = timeline.poll(thorough, wary);
        if (!timeline.recent().map(Contents::name).equals(before)) {
            snapshotWriter.dropEarly();
        }
        polling.polled(thorough);
        var backlog = context.backlog();
        backlog.dropBefore(Math.min(comparedIndex, timeline.head().index()));
        comparedIndex = timeline.canContinue() ? timeline.head().index() : 0;
        var member = context.member();
        boolean writer = new WriterPolicy(member.memberId(), member.leader(), poll.writers(), backlog.lagNanos())
                .writes(phase.writer, context.options());
        boolean overdue = phase.state == ShipperState.SEARCHING
                && backlog.hasUnsaved()
                && 3 * context.options().observationNanos() <= nanosInState();
        var facts = new ShipperState.Facts(poll.verdict(), writer, poll.behind(), timeline.canContinue(), overdue);
        enter(phase.state.next(facts), writer, poll);
        if (phase.state == ShipperState.WRITING && poll.seemsReplaced() && !backlog.hasUnsaved()) {
            // An entry that changes nothing shows a restore, and the copy, that this idle cluster still runs.
            var _ = context.proposeNoOp();
        }
        if (phase.state == ShipperState.WRITING) {
            noteMerged(poll.rivals());
        }
        if (thorough) {
            checkKey();
        }
    }

    /** Two members may each have begun a timeline. A restore cannot see that they have the same log. */
    private void noteMerged(List<Lineage.Other> rivals) throws IOException {
        var own = timeline.recent().orElseThrow().name();
        for (var rival : rivals) {
            // A timeline that its writer has left before the first snapshot cannot be restored.
            boolean abandoned = rival.match() == Match.GONE
                    && catalog.snapshots(rival.name()).isEmpty();
            if ((rival.match() == Match.SAME || abandoned) && rival.name().id().compareTo(own.id()) < 0) {
                catalog.noteMerged(rival.name(), rival.endIndex());
            }
        }
    }

    private void checkKey() {
        try {
            context.keys().checkIdentity();
            context.problems().succeeded(Step.KEY);
        } catch (IOException e) {
            context.problems().failed(Step.KEY, "check that this member can decrypt the backup", e);
        }
    }

    private void enter(ShipperState state, boolean writer, Poll poll) {
        var before = phase;
        phase = new Phase(state, state == before.state ? before.sinceNanos : context.nanos(), writer, poll);
        if (state != ShipperState.BEGINNING) {
            readyNanos = OptionalLong.empty();
        }
        if (state.isBlocked()) {
            context.problems().blocked(problem(poll.verdict()));
        } else {
            context.problems().succeeded(Step.LINEAGE);
        }
        if (!writer || state.isBlocked()) {
            context.problems().standBy();
        }
        if (state != before.state && state == ShipperState.WRITING) {
            LOG.atInfo().log("this member is now the backup writer");
        } else if (before.writer && !writer) {
            LOG.atInfo().log("another member is now the backup writer");
        }
    }

    private static String problem(Lineage.Verdict verdict) {
        return verdict instanceof Lineage.Blocked blocked ? blocked.problem() : ((Lineage.Unproven) verdict).problem();
    }

    private long nanosInState() {
        return context.nanos() - phase.sinceNanos;
    }

    private List<String> find() throws IOException {
        var recent = timeline.recent();
        var poll = phase.poll;
        if (phase.state.isBlocked()) {
            return List.of();
        }
        if (recent.isEmpty() || poll == null) {
            // A member that was just sent a snapshot has no entry to compare until the next write.
            return context.backlog().hasUnsaved()
                    ? List.of(NOT_FOUND)
                    : timeline.loss().stream().toList();
        }
        var found = new ArrayList<String>();
        SnapshotPolicy.defect(
                        recent.get(), timeline.head().index(), context.keys().fingerprint())
                .ifPresent(defect -> found.add(defect + ", so a restore would fail until the next snapshot"));
        poll.rivals().stream()
                .filter(rival -> rival.match() == Match.DIFFERENT || rival.match() == Match.GONE)
                .reduce((older, newer) -> newer)
                .ifPresent(rival -> found.add(Lineage.overlap(recent.get().name(), rival)));
        timeline.loss().ifPresent(found::add);
        return List.copyOf(found);
    }

    /** Begins a timeline if it is time for that. The next poll shows whether another cluster was faster. */
    private boolean begin(boolean looked) throws IOException {
        var backlog = context.backlog();
        var poll = phase.poll;
        if (poll == null
                || !(poll.verdict() instanceof Lineage.Admitted admitted)
                || !backlog.hasUnsaved()
                || !mayBegin(admitted.origin())) {
            return false;
        }
        // Without a poll, another member may have written the entries that this one has lost.
        polling.request();
        if (!looked) {
            return false;
        }
        long early = snapshotWriter.earlyIndex();
        boolean fromEarly = backlog.firstIndex() <= early;
        if (!fromEarly) {
            snapshotWriter.dropEarly();
        }
        timeline.begin(admitted, fromEarly ? early : backlog.tipIndex());
        return true;
    }

    /**
     * Returns whether this member can write the first snapshot of a timeline, has let the others go first, and has had
     * the time to see whether the parent is still being written.
     */
    private boolean mayBegin(Origin origin) {
        var member = context.member();
        if (!member.joined().isDone() || !context.source().isTrusted()) {
            return false;
        }
        if (readyNanos.isEmpty()) {
            readyNanos = OptionalLong.of(context.nanos());
        }
        long place = WriterPolicy.place(
                member.memberId(), member.leader(), member.cluster().members());
        var options = context.options();
        long observation = origin == Origin.RESTORED || origin == Origin.FORKED ? options.observationNanos() : 0;
        return observation + place * options.pollNanos() <= context.nanos() - readyNanos.getAsLong();
    }

    /** Writes a chunk if the oldest entry is due, or if the member stops. Returns whether it has written. */
    private boolean ship(boolean last) throws IOException {
        var backlog = context.backlog();
        if (!backlog.hasUnsaved()) {
            return false;
        }
        if (!timeline.canContinue()) {
            polling.request();
            return false;
        }
        if (!last && timeline.head().term() != 0 && !isDue(backlog)) {
            return false;
        }
        long start = context.nanos();
        var records = backlog.from(timeline.head().index() + 1, Chunk.FULL_BYTES);
        // A chunk ends with an entry that identifies it, and an election alone writes nothing.
        int count = records.size();
        while (count > 0 && records.get(count - 1).entry().data().isEmpty()) {
            count--;
        }
        if (count == 0) {
            return false;
        }
        timeline.append(records.subList(0, count));
        polling.wrote();
        uploadNanos = Math.max(context.nanos() - start, uploadNanos - uploadNanos / 4);
        return true;
    }

    /** Begins early enough for the upload to end within the interval, but writes at most four chunks in it. */
    private boolean isDue(Backlog backlog) {
        long interval = context.options().logInterval().toNanos();
        return Math.max(interval / 4, interval - 2 * polling.tickNanos() - 2 * uploadNanos) <= backlog.lagNanos();
    }
}
