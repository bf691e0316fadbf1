// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support;

import org.kvorum.concurrent.Ticker;

/**
 * Limits a log line that each request may cause to a burst of 50, and then 10 per second. Describing a request costs
 * more than serving it. So an overloaded member that logged all its slow requests would stay overloaded. Thread-safe.
 */
public final class LogThrottle {
    private static final long LINE_NANOS = 100_000_000;
    private static final long CREDIT_NANOS_MAX = 50 * LINE_NANOS;

    private final Ticker ticker;
    private long creditNanos = CREDIT_NANOS_MAX;
    private long lastNanos;

    /** Creates a throttle that allows an initial burst. */
    public LogThrottle(Ticker ticker) {
        this.ticker = ticker;
        this.lastNanos = ticker.nanos();
    }

    /** Returns whether a line may be written now, and counts it if so. */
    public synchronized boolean allows() {
        long now = ticker.nanos();
        creditNanos = Math.min(CREDIT_NANOS_MAX, creditNanos + (now - lastNanos));
        lastNanos = now;
        if (creditNanos < LINE_NANOS) {
            return false;
        }
        creditNanos -= LINE_NANOS;
        return true;
    }
}
