// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.check;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Spreads events evenly over time. After a delay it catches up, but only a limited number of events; the others are
 * skipped. Not thread-safe.
 */
final class Pacer {
    private static final long SECOND_NANOS = 1_000_000_000;

    private final long intervalNanos;
    private final long lateNanosMax;
    private final LongSupplier clock;
    private long due;

    /**
     * Creates a pacer whose first event is due immediately.
     *
     * @param perSecond the rate
     * @param lateMax how many late events to catch up with
     * @param clock a monotonic time in nanoseconds
     */
    Pacer(int perSecond, int lateMax, LongSupplier clock) {
        this.intervalNanos = SECOND_NANOS / perSecond;
        this.lateNanosMax = intervalNanos * lateMax;
        this.clock = clock;
        this.due = clock.getAsLong() - intervalNanos;
    }

    /** Returns how long to wait before the next event; zero if it is late. */
    Duration next() {
        long now = clock.getAsLong();
        due += intervalNanos;
        if (now - due > lateNanosMax) {
            due = now - lateNanosMax;
        }
        return Duration.ofNanos(Math.max(0, due - now));
    }
}
