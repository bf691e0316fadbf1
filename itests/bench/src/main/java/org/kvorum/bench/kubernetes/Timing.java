// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The times of a run.
 *
 * @param duration how long the load runs
 * @param timeout the run ends early if a write or an event is this late
 */
public record Timing(Duration duration, Duration timeout) {

    public Timing {
        if (duration.toMillis() <= 0) {
            throw new IllegalArgumentException("the duration must be positive");
        }
    }

    /** Returns Kubernetes' five minutes, or less, so that two compactions are measured. */
    long compactionNanos() {
        return Math.min(TimeUnit.MINUTES.toNanos(5), duration.toNanos() / 2);
    }

    /** Returns Kubernetes' minute, or less, so that a scan and a list of each API server are measured. */
    long scanNanos() {
        return Math.min(TimeUnit.MINUTES.toNanos(1), duration.toNanos());
    }
}
