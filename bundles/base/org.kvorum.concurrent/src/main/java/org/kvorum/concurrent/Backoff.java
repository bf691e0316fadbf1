// SPDX-License-Identifier: Apache-2.0
package org.kvorum.concurrent;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff: the delay doubles with each retry, up to a limit. The caller counts the retries.
 *
 * @param initial the delay before the first retry; positive
 * @param max the longest delay
 */
public record Backoff(Duration initial, Duration max) {
    /** Returns the delay after this number of earlier retries. A negative number counts as 0. */
    public Duration delay(int retries) {
        long nanos = initial.toNanos();
        int doublings = Math.max(0, Math.min(retries, Long.numberOfLeadingZeros(nanos) - 1));
        return Duration.ofNanos(Math.min(nanos << doublings, max.toNanos()));
    }

    /** Returns a random delay between a half and all of {@link #delay}, so that clients do not retry together. */
    public Duration jittered(int retries, RandomGenerator random) {
        long nanos = delay(retries).toNanos();
        return Duration.ofNanos(nanos / 2 + random.nextLong(nanos / 2 + 1));
    }
}
