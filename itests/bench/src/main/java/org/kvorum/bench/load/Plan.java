// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import java.time.Duration;

/**
 * The intensity and the duration of a load.
 *
 * @param clients the maximum number of requests in flight; each client sends its next request after the last response
 * @param warmup how long the load runs before it is measured
 * @param duration how long it is measured; ignored if {@code total} is set
 * @param total the number of operations after which the run ends, or 0 to use the duration
 * @param ratePerSecond requests a second of an open loop, whose latencies count from the time a request was due; or 0
 *     for a closed loop
 */
public record Plan(int clients, Duration warmup, Duration duration, long total, double ratePerSecond) {

    public Plan {
        if (clients < 1 || total < 0 || ratePerSecond < 0 || warmup.isNegative() || duration.isNegative()) {
            throw new IllegalArgumentException("clients, times, total and rate must not be negative");
        }
    }

    /** Returns a plan that ends after this number of operations and measures all of them. */
    public static Plan ofTotal(int clients, long total) {
        return new Plan(clients, Duration.ZERO, Duration.ZERO, total, 0);
    }
}
