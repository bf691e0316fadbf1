// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Computes the pause before the next attempt: first etcd's 100 ms, then doubled each time up to a limit below an
 * election timeout, plus a random part.
 */
public final class PeerBackoff {
    private static final long FIRST_MILLIS = 100;
    private static final long MAX_MILLIS = 800;

    private final RandomGenerator random;
    private long nextMillis = FIRST_MILLIS;

    /** Creates a backoff for the first attempt. */
    public PeerBackoff(RandomGenerator random) {
        this.random = random;
    }

    /** Returns the next pause; at least {@value #FIRST_MILLIS} ms. */
    public Duration next() {
        long millis = nextMillis;
        nextMillis = Math.min(2 * millis, MAX_MILLIS);
        return Duration.ofMillis(millis + random.nextLong(millis / 4));
    }

    /** Resets the pause after a success. */
    public void reset() {
        nextMillis = FIRST_MILLIS;
    }
}
