// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import java.time.Duration;
import org.kvorum.concurrent.Ticker;

/** Times the batches of one step that every entry passes. One thread works on them; any thread may read the result. */
public final class LatencyMeter {
    private static final long SLOW_NANOS = Duration.ofMillis(100).toNanos();

    /** A batch says nothing about the present after this time. The watchdog syncs an idle log more often. */
    private static final long MEMORY_NANOS = Duration.ofSeconds(3).toNanos();

    private final Ticker ticker;

    private boolean running;
    private long begunNanos;
    private long endedNanos;
    private long tookNanos;

    /** When the first of the slow batches since the last fast one began. */
    private long slowSinceNanos;

    public LatencyMeter(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Returns the time, for {@link #begin}. */
    public long now() {
        return ticker.nanos();
    }

    /** Begins a batch that has waited since the given time, unless one is running. */
    public synchronized void begin(long sinceNanos) {
        if (running) {
            return;
        }
        running = true;
        begunNanos = sinceNanos;
        if (lastDelay(sinceNanos) < SLOW_NANOS) {
            tookNanos = 0;
            slowSinceNanos = sinceNanos;
        }
    }

    /** Ends the batch, if one is running. */
    public synchronized void end() {
        if (running) {
            running = false;
            endedNanos = now();
            tookNanos = endedNanos - begunNanos;
        }
    }

    public synchronized WriteLatency latency() {
        long now = now();
        long age = running ? now - begunNanos : 0;
        long delay = Math.max(age, lastDelay(now));
        long slowFor = delay < SLOW_NANOS ? 0 : (age < SLOW_NANOS ? endedNanos : now) - slowSinceNanos;
        return new WriteLatency(Duration.ofNanos(delay), Duration.ofNanos(slowFor));
    }

    private long lastDelay(long nanos) {
        return nanos - endedNanos < MEMORY_NANOS ? tookNanos : 0;
    }
}
