// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.HdrHistogram.Histogram;
import org.kvorum.bench.load.Ticks;

/** The clock, the latencies and the end of one run, which its parts share. Belongs to the event loop. */
final class Run {

    private static final int SIGNIFICANT_DIGITS = 3;

    final Histogram writes = new Histogram(SIGNIFICANT_DIGITS);
    final Histogram events = new Histogram(SIGNIFICANT_DIGITS);
    final Histogram reads = new Histogram(SIGNIFICANT_DIGITS);
    final Ledger ledger = new Ledger(ControlPlane.API_SERVERS, this::delivered);

    /** Fails with the first problem: an {@link IOException} if a call failed, unchecked if a response was wrong. */
    final CompletableFuture<Void> failure = new CompletableFuture<>();

    /** Completes when the load ends before its time: after a failure, or because the server is too slow. */
    final CompletableFuture<Void> aborted = new CompletableFuture<>();

    private final EventLoop loop;
    private final Timing timing;
    private final List<CompletableFuture<?>> running = new ArrayList<>();
    private long beganNanos;

    Run(EventLoop loop, Timing timing) {
        this.loop = loop;
        this.timing = timing;
    }

    void begin() {
        beganNanos = Ticks.nanos();
    }

    /** Returns whether work that is due at this time is left out. */
    boolean isOver(long dueNanos) {
        return aborted.isDone() || dueNanos - beganNanos >= timing.duration().toNanos();
    }

    void fail(Throwable cause) {
        failure.completeExceptionally(cause);
        aborted.complete(null);
    }

    void record(Histogram latencies, long nanos) {
        latencies.recordValue(Math.max(0, nanos));
    }

    /** Ends the run if a write or an event is too late. */
    void checkDelay(long nanos) {
        if (nanos > timing.timeout().toNanos()) {
            aborted.complete(null);
        }
    }

    private void delivered(long dueNanos, long answeredNanos, long arrivedNanos) {
        record(events, arrivedNanos - answeredNanos);
        checkDelay(arrivedNanos - dueNanos);
    }

    /** Lets the run fail if this work fails, and lets {@link #idle()} wait for it. */
    void track(CompletableFuture<?> work) {
        running.add(work);
        var unused = work.whenComplete((result, cause) -> {
            running.removeIf(CompletableFuture::isDone);
            if (cause != null) {
                fail(cause);
            }
        });
    }

    /** Completes when the work that is tracked now has ended. */
    CompletableFuture<Void> idle() {
        return CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new));
    }

    void at(long dueNanos, Runnable action) {
        var unused = loop.schedule(action, dueNanos - Ticks.nanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Repeats work until the run is over, whether the last one has ended or not.
     *
     * @param phase the part of a period between the beginning of the run and the first start, from 0 to below 1
     * @param work gets the time at which it was due
     */
    void every(long periodNanos, double phase, LongFunction<CompletableFuture<?>> work) {
        repeat(beganNanos + (long) (phase * periodNanos), periodNanos, work);
    }

    private void repeat(long dueNanos, long periodNanos, LongFunction<CompletableFuture<?>> work) {
        at(dueNanos, () -> {
            if (!isOver(dueNanos)) {
                track(work.apply(dueNanos));
                repeat(dueNanos + periodNanos, periodNanos, work);
            }
        });
    }
}
