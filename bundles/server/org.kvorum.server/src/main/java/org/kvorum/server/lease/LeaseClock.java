// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.lease;

import java.time.Duration;
import org.kvorum.concurrent.Ticker;

/**
 * The time of leases. It stops while the leader cannot work, because clients cannot rely on renewals then: a stalled
 * thread, a hanging disk or a paused process costs no lease. It never runs faster than the real clock, so a lease lives
 * at least as long as it was promised. Thread-safe.
 */
public final class LeaseClock implements Ticker {
    /**
     * How far the clock runs after the last successful liveness check. A client that renews in time has more than this
     * left, even with the shortest lease.
     */
    static final Duration SLACK = Duration.ofMillis(750);

    private final Ticker real;

    /** The time for which this clock has stood still. */
    private long lostNanos;

    private long limitNanos;

    public LeaseClock(Ticker real) {
        this.real = real;
        this.limitNanos = real.nanos() + SLACK.toNanos();
    }

    @Override
    public synchronized long nanos() {
        long now = real.nanos() - lostNanos;
        lostNanos += Math.max(0, now - limitNanos);
        return now - limitNanos < 0 ? now : limitNanos;
    }

    /**
     * Lets the clock run on, because the member was able to work at the given time of this clock. Times must not
     * decrease.
     */
    synchronized void worked(long nanos) {
        // Count the time that was lost until now, before the limit moves.
        var _ = nanos();
        limitNanos = nanos + SLACK.toNanos();
    }
}
