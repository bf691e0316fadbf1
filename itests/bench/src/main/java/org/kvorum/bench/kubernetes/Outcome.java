// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import java.util.List;
import org.kvorum.bench.load.Meter;

/**
 * The result of a run. Latencies are 99th percentiles, in milliseconds.
 *
 * @param completed whether the run lasted as planned; if not, the server was too slow
 * @param startSeconds the time in which the API servers read everything
 * @param writeMillis from when a write was due until its response
 * @param eventMillis from the response of a write until its event; 0 for an event that came first
 * @param eventSinceDueMillis from when a write was due until its event
 * @param readMillis from when a consistent read was due until the watch had reached the current revision
 * @param before the counters at the end of the warm-up; operations are writes
 * @param after the counters at the end of the measured time
 * @param minutes the counters at the start of the load, and after each of its full minutes
 */
public record Outcome(
        int nodes,
        boolean completed,
        double startSeconds,
        double writeMillis,
        double eventMillis,
        double eventSinceDueMillis,
        double readMillis,
        Meter.Reading before,
        Meter.Reading after,
        List<Meter.Reading> minutes) {

    private static final double WRITE_MILLIS_MAX = 100;
    private static final double EVENT_MILLIS_MAX = 50;

    /** Returns whether the server has carried this number of nodes. */
    public boolean holds() {
        return completed && writeMillis < WRITE_MILLIS_MAX && eventMillis < EVENT_MILLIS_MAX;
    }
}
