// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.RequestException;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.text.GoDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the history at intervals while this member is the leader. It keeps either the revisions of a period, or a
 * number of revisions. Runs on a loop.
 *
 * <p>The modes and their intervals follow etcd's package {@code v3compactor}.
 */
public final class AutoCompactor {
    private static final Logger LOG = LoggerFactory.getLogger(AutoCompactor.class);
    private static final Duration REVISION_CHECK_INTERVAL = Duration.ofMinutes(5);
    private static final int SAMPLES_PER_COMPACTION = 10;

    private final EventLoop loop;
    private final BooleanSupplier leading;
    private final LongSupplier revision;
    private final LongFunction<CompletableFuture<Boolean>> compact;

    private long lastTarget;
    private volatile boolean stopped;

    /**
     * @param leading returns whether this member is the leader
     * @param revision returns the current revision
     * @param compact compacts to a revision
     */
    public AutoCompactor(
            EventLoop loop,
            BooleanSupplier leading,
            LongSupplier revision,
            LongFunction<CompletableFuture<Boolean>> compact) {
        this.loop = loop;
        this.leading = leading;
        this.revision = revision;
        this.compact = compact;
    }

    /**
     * Starts the checks.
     *
     * @param mode {@code periodic} or {@code revision}
     * @param retention how much history to keep: a Go duration, a number of hours, or a number of revisions; {@code 0}
     *     turns the compaction off
     */
    public void start(String mode, String retention) {
        if (retention.equals("0") || retention.isEmpty()) {
            return;
        }
        if (mode.equals("revision")) {
            long kept = revisions(retention);
            loop.schedule(REVISION_CHECK_INTERVAL, () -> checkRevisions(kept));
        } else {
            var period = period(retention);
            var between = period.compareTo(Duration.ofHours(1)) < 0 ? period : Duration.ofHours(1);
            var sample = Duration.ofNanos(between.toNanos() / SAMPLES_PER_COMPACTION);
            new Periodic(sample, (int) (period.toNanos() / sample.toNanos())).sample();
        }
    }

    /** Stops the checks. A running compaction continues. */
    public void stop() {
        stopped = true;
    }

    /**
     * Parses a number of revisions. Like etcd, it reads a duration as its nanoseconds: that happens when only the mode
     * is changed.
     */
    private static long revisions(String retention) {
        try {
            return Long.parseLong(retention);
        } catch (NumberFormatException notRevisions) {
            return GoDuration.parse(retention).toNanos();
        }
    }

    private static Duration period(String retention) {
        try {
            return Duration.ofHours(Long.parseLong(retention));
        } catch (NumberFormatException notHours) {
            return GoDuration.parse(retention);
        }
    }

    private void checkRevisions(long kept) {
        if (stopped) {
            return;
        }
        loop.schedule(REVISION_CHECK_INTERVAL, () -> checkRevisions(kept));
        long target = revision.getAsLong() - kept;
        if (leading.getAsBoolean() && 0 < target) {
            compactTo(target, () -> {});
        }
    }

    private void compactTo(long target, Runnable settledAction) {
        if (target == lastTarget) {
            settledAction.run();
            return;
        }
        var _ = compact.apply(target).whenComplete((done, failure) -> {
            boolean settled = failure == null
                    || (failure.getCause() instanceof RequestException refused
                            && refused.error() == ErrorCode.COMPACTED)
                    || (failure instanceof RequestException own && own.error() == ErrorCode.COMPACTED);
            if (settled) {
                lastTarget = target;
                LOG.atInfo().addKeyValue("revision", target).log("completed auto compaction");
                settledAction.run();
            } else {
                LOG.atWarn().addKeyValue("revision", target).log("failed auto compaction");
            }
        });
    }

    /** Samples the revision ten times between two compactions, and compacts to the sample that is one period old. */
    private final class Periodic {
        private final Duration interval;
        private final int window;
        private final ArrayDeque<Long> samples = new ArrayDeque<>();
        private int sinceLast;

        Periodic(Duration interval, int window) {
            this.interval = interval;
            this.window = window;
            this.sinceLast = SAMPLES_PER_COMPACTION;
        }

        void sample() {
            if (stopped) {
                return;
            }
            loop.schedule(interval, this::sample);
            samples.addLast(revision.getAsLong());
            sinceLast++;
            if (samples.size() <= window) {
                return;
            }
            long target = samples.removeFirst();
            if (SAMPLES_PER_COMPACTION <= sinceLast && leading.getAsBoolean()) {
                compactTo(target, () -> loop.execute(() -> sinceLast = 0));
            }
        }
    }
}
