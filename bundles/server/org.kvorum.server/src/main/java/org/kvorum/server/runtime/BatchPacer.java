// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import java.time.Duration;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;

/**
 * Decides when the next batch of requests is sent while others are in flight. If the round trip is short, waiting costs
 * little, and large batches save CPU time. If it is long, more batches are spread evenly over it. Loop only.
 */
public final class BatchPacer {
    private static final long LONG_NANOS = Duration.ofMillis(5).toNanos();

    /** The estimate falls at once, but rises only by this part of a difference, because load also delays responses. */
    private static final int RISE_DIVISOR = 256;

    private final EventLoop loop;
    private final Ticker ticker;
    private final int shortMax;
    private final int longMax;
    private final Runnable due;
    private long roundTripNanos;
    private long sentNanos;
    private boolean scheduled;

    /**
     * Creates a pacer that assumes a short round trip.
     *
     * @param shortMax the limit of batches in flight for a short round trip
     * @param longMax the limit for a long one
     * @param due runs when a batch that {@link #isDue} has postponed may be sent
     */
    public BatchPacer(EventLoop loop, Ticker ticker, int shortMax, int longMax, Runnable due) {
        this.loop = loop;
        this.ticker = ticker;
        this.shortMax = shortMax;
        this.longMax = longMax;
        this.due = due;
    }

    /**
     * Returns whether a batch may be sent now. If not, call this again when a batch has ended, and from {@code due}.
     */
    public boolean isDue(int inFlight) {
        if (inFlight == 0 || longMax <= inFlight || roundTripNanos < LONG_NANOS) {
            return inFlight < shortMax;
        }
        long delay = sentNanos + roundTripNanos / longMax - ticker.nanos();
        if (0 < delay && !scheduled) {
            scheduled = true;
            loop.schedule(Duration.ofNanos(delay), () -> {
                scheduled = false;
                due.run();
            });
        }
        return delay <= 0;
    }

    /** Records that a batch is sent now, and returns the time for {@link #responded}. */
    public long sent() {
        sentNanos = ticker.nanos();
        return sentNanos;
    }

    /** Records the response to the batch that was sent at this time. */
    public void responded(long sinceNanos) {
        long nanos = ticker.nanos() - sinceNanos;
        roundTripNanos =
                roundTripNanos == 0 ? nanos : Math.min(nanos, roundTripNanos + (nanos - roundTripNanos) / RISE_DIVISOR);
    }
}
