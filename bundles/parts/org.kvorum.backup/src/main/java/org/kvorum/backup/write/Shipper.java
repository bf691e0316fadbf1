// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.kvorum.api.backup.Timeline;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.member.Setting;
import org.kvorum.backup.format.Ancestry;
import org.kvorum.backup.format.Catalog;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.read.MemberReader;
import org.kvorum.backup.write.Problems.Step;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the log to the target, if this member is the writer, and tells the upkeep what it has seen. Log loop. */
final class Shipper {
    private static final Logger LOG = LoggerFactory.getLogger(Shipper.class);
    private static final long CHUNK_BYTES = 4 << 20;
    private static final long TICK_NANOS_MAX = Duration.ofMillis(500).toNanos();

    private final Context context;
    private final Catalog catalog;
    private final EventLoop loop;
    private final OwnTimeline timeline;
    private final Imager imager;
    private final Upkeep upkeep;
    private final long intervalNanos;
    private final long tickNanos;

    private volatile boolean writing;
    private boolean mustLook = true;
    private boolean wrote;
    private boolean led;
    private long lookedNanos;
    private long checkedNanos;
    private long retryNanos;
    private long pauseNanos;
    private long uploadNanos;

    /** Since when this member could begin the timeline that is missing. */
    private OptionalLong readyNanos = OptionalLong.empty();

    /** The head at the look before the last one. Later entries are kept, to compare them with other writers'. */
    private long comparedIndex;

    Shipper(Context context, Catalog catalog, EventLoop loop, Imager imager, MemberReader reader) {
        this.context = context;
        this.catalog = catalog;
        this.loop = loop;
        this.timeline = new OwnTimeline(context, catalog);
        this.imager = imager;
        this.upkeep = new Upkeep(context, loop, imager, reader, () -> mustLook = true);
        this.intervalNanos = context.options().logInterval().toNanos();
        this.tickNanos = Math.min(intervalNanos / 10, TICK_NANOS_MAX);
        this.retryNanos = context.nanos();
        this.checkedNanos = retryNanos;
    }

    boolean isWriting() {
        return writing;
    }

    Optional<Contents> recent() {
        return timeline.recent();
    }

    /** Begins the work; any thread. Blocks to read one small file. */
    void start() {
        if (expectsNewTimeline()) {
            var unused = context.member().joined().thenRun(() -> {
                if (timeline.recent().isEmpty()) {
                    imager.captureEarly();
                }
            });
        }
        loop.execute(this::tick);
    }

    private boolean expectsNewTimeline() {
        try {
            return context.settings().get(Setting.FORCE_NEW_CLUSTER)
                    || Ancestry.read(context.environment().disk(), context.settings())
                                    .origin()
                            != Timeline.Origin.CONTINUED;
        } catch (IOException e) {
            context.problems().failed(Step.LOG, "read the file of its timeline", e);
            return true;
        }
    }

    private void tick() {
        boolean shipped = 0 <= context.nanos() - retryNanos && step(false);
        loop.schedule(shipped ? Duration.ZERO : Duration.ofNanos(tickNanos), this::tick);
    }

    /** Writes the entries that wait, before the member stops. */
    void flush() {
        boolean more = writing;
        while (more) {
            more = step(true);
        }
    }

    /** Returns whether it has written a chunk. */
    private boolean step(boolean last) {
        try {
            boolean looks = isLookDue();
            if (looks) {
                look();
            }
            boolean shipped = writing && !timeline.isBehind() && ship(looks, last);
            if (looks || shipped) {
                pauseNanos = 0;
                context.problems().succeeded(Step.LOG);
                if (writing && !last && timeline.canContinue()) {
                    upkeep.consider(timeline.recent().orElseThrow());
                }
            }
            return shipped;
        } catch (IOException | RuntimeException | LinkageError e) {
            context.problems().failed(Step.LOG, writing ? "write the log" : "be checked", e);
            catalog.reset();
            // The object may have arrived although the call has failed.
            mustLook = true;
            pauseNanos = Math.min(2 * pauseNanos + tickNanos, context.options().lookNanos());
            retryNanos = context.nanos() + pauseNanos;
            return false;
        }
    }

    private boolean isLookDue() {
        boolean leads = context.member().isLeader();
        boolean elected = leads && !led;
        led = leads;
        long since = context.nanos() - lookedNanos;
        var options = context.options();
        return mustLook
                || elected
                || (writing && timeline.isBehind() && 2 * tickNanos <= since)
                || ((wrote || context.backlog().hasUnsaved()) && options.lookNanos() <= since)
                || options.checkNanos() <= since;
    }

    private void look() throws IOException {
        boolean thorough = context.options().checkNanos() <= context.nanos() - checkedNanos;
        var before = timeline.recent().map(Contents::name);
        var others = timeline.look(thorough);
        if (!timeline.recent().map(Contents::name).equals(before)) {
            imager.dropEarly();
        }
        mustLook = false;
        wrote = false;
        lookedNanos = context.nanos();
        checkedNanos = thorough ? lookedNanos : checkedNanos;
        var backlog = context.backlog();
        backlog.dropBefore(Math.min(comparedIndex, timeline.head().index()));
        comparedIndex = timeline.canContinue() ? timeline.head().index() : 0;
        var member = context.member();
        boolean writes = new WriterPolicy(member.memberId(), member.leader(), others, backlog.lagNanos())
                .writes(writing, context.options());
        if (writes != writing) {
            writing = writes;
            LOG.atInfo().log(writes ? "this member writes the backup" : "another member writes the backup");
        }
        if (!writes || timeline.canContinue()) {
            readyNanos = OptionalLong.empty();
        }
        if (!writes) {
            context.problems().standBy();
        }
    }

    /** Writes a chunk if the oldest entry is due, or if the member stops. Returns whether it has written. */
    private boolean ship(boolean looked, boolean last) throws IOException {
        var backlog = context.backlog();
        if (!backlog.hasUnsaved()) {
            return false;
        }
        if (!timeline.canContinue()) {
            if (last || !mayBegin()) {
                return false;
            }
            if (!looked) {
                // Another member may have written the entries that this one has lost.
                mustLook = true;
                return false;
            }
            long early = imager.earlyIndex();
            boolean fromEarly = backlog.firstIndex() <= early;
            if (!fromEarly) {
                imager.dropEarly();
            }
            timeline.begin(fromEarly ? early : backlog.tipIndex());
        } else if (!last && !isDue(backlog)) {
            return false;
        }
        long start = context.nanos();
        var records = backlog.from(timeline.head().index() + 1, CHUNK_BYTES);
        // A chunk ends with an entry that identifies it, and an election alone writes nothing.
        int count = records.size();
        while (count > 0 && records.get(count - 1).entry().data().isEmpty()) {
            count--;
        }
        if (count == 0) {
            return false;
        }
        timeline.append(records.subList(0, count));
        wrote = true;
        uploadNanos = Math.max(context.nanos() - start, uploadNanos - uploadNanos / 4);
        return true;
    }

    /** Returns whether this member can write the first image of a timeline, and has let the others go first. */
    private boolean mayBegin() {
        var member = context.member();
        if (!member.joined().isDone() || !context.source().isTrusted()) {
            return false;
        }
        if (readyNanos.isEmpty()) {
            readyNanos = OptionalLong.of(context.nanos());
        }
        long place = WriterPolicy.place(
                member.memberId(), member.leader(), member.cluster().members());
        return place * context.options().lookNanos() <= context.nanos() - readyNanos.getAsLong();
    }

    /** Begins early enough for the upload to end within the interval, but writes at most four chunks in it. */
    private boolean isDue(Backlog backlog) {
        long wait = Math.max(intervalNanos / 4, intervalNanos - 2 * tickNanos - 2 * uploadNanos);
        return wait <= backlog.lagNanos();
    }
}
