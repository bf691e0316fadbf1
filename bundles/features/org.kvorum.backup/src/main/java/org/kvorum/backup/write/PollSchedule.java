// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.time.Duration;
import org.kvorum.concurrent.Backoff;
import org.kvorum.concurrent.Ticker;

/** Decides when the shipper polls the target, and when it retries after a failure. Log loop. */
final class PollSchedule {
    private static final long TICK_NANOS_MAX = Duration.ofMillis(500).toNanos();

    private final BackupOptions options;
    private final Ticker ticker;

    private boolean requested = true;
    private boolean led;
    private boolean wrote;
    private volatile long polledNanos;
    private long checkedNanos;
    private long retryNanos;
    private int failures;

    PollSchedule(BackupOptions options, Ticker ticker) {
        this.options = options;
        this.ticker = ticker;
        polledNanos = ticker.nanos();
        checkedNanos = polledNanos;
        retryNanos = polledNanos;
    }

    /** Returns the time between two steps of the shipper. */
    long tickNanos() {
        return Math.min(options.logInterval().toNanos() / 10, TICK_NANOS_MAX);
    }

    /** Returns the time since the last successful poll; any thread. */
    long ageNanos() {
        return ticker.nanos() - polledNanos;
    }

    void request() {
        requested = true;
    }

    void wrote() {
        wrote = true;
    }

    /**
     * Returns whether a poll is due.
     *
     * @param intervalNanos the interval that the state of the shipper needs
     */
    boolean isDue(boolean leads, long intervalNanos) {
        requested |= leads && !led;
        led = leads;
        return requested || (wrote ? Math.min(intervalNanos, options.pollNanos()) : intervalNanos) <= ageNanos();
    }

    boolean isThorough() {
        return options.checkNanos() <= ticker.nanos() - checkedNanos;
    }

    void polled(boolean thorough) {
        requested = false;
        wrote = false;
        polledNanos = ticker.nanos();
        checkedNanos = thorough ? polledNanos : checkedNanos;
    }

    boolean mayTry() {
        return 0 <= ticker.nanos() - retryNanos;
    }

    void succeeded() {
        failures = 0;
    }

    void failed() {
        // The object may have arrived although the call has failed.
        requested = true;
        var backoff = new Backoff(Duration.ofNanos(tickNanos()), Duration.ofNanos(options.pollNanos()));
        retryNanos = ticker.nanos() + backoff.delay(failures++).toNanos();
    }
}
