// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.times;

import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;

/**
 * Records the time of each batch of revisions that the member applies, and saves the table periodically.
 *
 * <p>The time of applying is that of the write only while the member keeps up with its cluster. It does not after its
 * start, a received snapshot, a time without a leader, or a process pause. Until it has caught up again, revisions are
 * recorded as late. The state belongs to the apply loop.
 */
public final class RevisionClock {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final long SAVE_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** If the last check is longer ago, the process or the apply loop has stood still. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A smaller change of the clock is like the usual difference between the clocks of two machines. */
    private static final long JUMP_MICROS = 250_000;

    private final InstantSource clock;
    private final Ticker ticker;
    private final EventLoop loop;
    private final Executor background;
    private final TimesFile file;
    private final Cluster cluster;
    private final TimeTable table = new TimeTable();

    /** The clock minus the ticker. It changes only if the clock jumps. */
    private long offsetMicros;

    private long checkedNanos;
    private long savedNanos;
    private boolean unsaved;
    private boolean behind = true;
    private boolean catchingUp;

    /**
     * The member in its cluster.
     *
     * @param revision returns the last revision that is applied and visible
     * @param hasLeader returns whether the member knows a leader
     * @param isLearner returns whether it is a learner, which keeps its leader when it is cut off
     * @param catchUp completes when the member has applied everything that was acknowledged before
     */
    public record Cluster(
            LongSupplier revision,
            BooleanSupplier hasLeader,
            BooleanSupplier isLearner,
            Supplier<CompletableFuture<Void>> catchUp) {}

    /**
     * Creates the clock.
     *
     * @param loop the apply loop
     * @param background writes the file
     */
    public RevisionClock(
            InstantSource clock, Ticker ticker, EventLoop loop, Executor background, TimesFile file, Cluster cluster) {
        this.clock = clock;
        this.ticker = ticker;
        this.loop = loop;
        this.background = background;
        this.file = file;
        this.cluster = cluster;
    }

    /**
     * Reads the file, and starts. Call it before an entry is applied. Blocks.
     *
     * @param joined completes when the member has caught up for the first time
     */
    public void start(CompletableFuture<Void> joined) {
        var saved = file.read();
        loop.execute(() -> {
            checkedNanos = ticker.nanos();
            savedNanos = checkedNanos;
            offsetMicros = measureOffset();
            table.load(saved, micros());
            await(joined);
            loop.schedule(CHECK_INTERVAL, this::check);
        });
    }

    /** Records the revisions of a batch. Call it on the apply loop, before their writes are answered. */
    public void applied() {
        long revision = cluster.revision().getAsLong();
        // After a start, the member applies revisions again whose times are in the file.
        if (table.revision() < revision) {
            long now = micros();
            watchClocks(now);
            if (behind) {
                table.addLate(revision, now);
            } else {
                table.add(revision, now);
                table.markCurrent(now);
            }
            unsaved = true;
        }
    }

    /** Records that the next revisions were written long ago, such as those of a snapshot. Apply loop. */
    public void fellBehind() {
        behind = true;
    }

    /** Returns the table. Thread-safe; completes on the apply loop. */
    public CompletableFuture<RevisionTimes> times() {
        return CompletableFuture.supplyAsync(table::times, loop);
    }

    /** Saves the table. Call it when both loops have stopped. Blocks. */
    public void close() {
        if (!behind) {
            markIfCurrent();
            unsaved = true;
        }
        if (unsaved) {
            file.write(table.toSave());
        }
    }

    private void markIfCurrent() {
        long now = micros();
        watchClocks(now);
        if (!behind && !catchingUp) {
            table.markCurrent(now);
        }
    }

    private void check() {
        behind |= catchingUp || !cluster.hasLeader().getAsBoolean();
        markIfCurrent();
        checkedNanos = ticker.nanos();
        if (!catchingUp
                && cluster.hasLeader().getAsBoolean()
                && (behind || cluster.isLearner().getAsBoolean())) {
            await(cluster.catchUp().get());
        }
        if (unsaved && SAVE_INTERVAL_NANOS <= checkedNanos - savedNanos) {
            savedNanos = checkedNanos;
            unsaved = false;
            var times = table.toSave();
            background.execute(() -> file.write(times));
        }
        loop.schedule(CHECK_INTERVAL, this::check);
    }

    /** After a failure, the next check tries again. */
    private void await(CompletableFuture<Void> caughtUp) {
        catchingUp = true;
        var _ = caughtUp.whenComplete((done, failure) -> loop.execute(() -> {
            catchingUp = false;
            if (behind && failure == null) {
                table.caughtUp(micros());
            }
            behind = failure != null;
            if (!behind) {
                table.forgetAfter(cluster.revision().getAsLong(), micros());
            }
        }));
    }

    /** Notices a process pause and a jump of the clock. */
    private void watchClocks(long now) {
        long nanos = ticker.nanos();
        behind |= PAUSE_NANOS < nanos - checkedNanos;
        if (JUMP_MICROS < Math.abs(now - TimeUnit.NANOSECONDS.toMicros(nanos) - offsetMicros)) {
            // Measure again: the thread may only have stood still between the two readings.
            long jump = measureOffset() - offsetMicros;
            if (JUMP_MICROS < Math.abs(jump)) {
                offsetMicros += jump;
                table.clockJumped(jump, now);
                unsaved = true;
            }
        }
    }

    private long measureOffset() {
        return micros() - TimeUnit.NANOSECONDS.toMicros(ticker.nanos());
    }

    private long micros() {
        var now = clock.instant();
        return TimeUnit.SECONDS.toMicros(now.getEpochSecond()) + TimeUnit.NANOSECONDS.toMicros(now.getNano());
    }
}
