// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Computes the pause before the next attempt. It doubles each time up to a limit, with a random part, so that callers
 * do not retry together. Owned by one loop.
 */
final class Backoff {
    private static final Duration FIRST = Duration.ofMillis(10);
    private static final int DOUBLINGS_MAX = 7;

    private final RandomGenerator random;
    private int attempts;

    Backoff(RandomGenerator random) {
        this.random = random;
    }

    Duration next() {
        long nanos = FIRST.toNanos() << Math.min(attempts++, DOUBLINGS_MAX);
        return Duration.ofNanos(nanos / 2 + random.nextLong(nanos / 2));
    }

    void reset() {
        attempts = 0;
    }
}
