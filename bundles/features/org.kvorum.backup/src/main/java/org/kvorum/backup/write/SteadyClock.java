// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.kvorum.concurrent.Ticker;

/**
 * The wall clock without its short steps. After a step, it continues by the monotonic clock, and accepts the new time
 * only if that lasts. Thread-safe.
 */
final class SteadyClock implements InstantSource {
    private static final long STEP_MILLIS = 1000;
    private static final long HOLD_NANOS = Duration.ofSeconds(30).toNanos();

    private final InstantSource wall;
    private final Ticker ticker;

    /** The last reading of the two clocks that was accepted. */
    private long acceptedMillis;

    private long acceptedNanos;

    /** The start, or when the last step was noticed. */
    private long steadyNanos;

    private boolean holding;
    private boolean stepped;

    SteadyClock(InstantSource wall, Ticker ticker) {
        this.wall = wall;
        this.ticker = ticker;
        acceptedMillis = wall.millis();
        acceptedNanos = ticker.nanos();
        steadyNanos = acceptedNanos;
    }

    @Override
    public synchronized long millis() {
        long millis = wall.millis();
        long nanos = ticker.nanos();
        long expected = acceptedMillis + (nanos - acceptedNanos) / 1_000_000;
        if (STEP_MILLIS < Math.abs(millis - expected)) {
            steadyNanos = holding ? steadyNanos : nanos;
            holding = true;
            if (nanos - steadyNanos < HOLD_NANOS) {
                return expected;
            }
            stepped = true;
        }
        holding = false;
        acceptedMillis = millis;
        acceptedNanos = nanos;
        return millis;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    /** Returns whether the last reading has ignored the wall clock. */
    synchronized boolean isHolding() {
        return holding;
    }

    /**
     * Returns whether the clock has run without a step for long enough to delete by it.
     *
     * @param afterStart how long, if it has never accepted a step
     */
    synchronized boolean isSteady(Duration afterStart, Duration afterStep) {
        long _ = millis();
        return !holding && (stepped ? afterStep : afterStart).toNanos() <= ticker.nanos() - steadyNanos;
    }
}
