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
 * @param readMillis from when a consistent read was due until the watch had reached the current revision
 * @param end the counters at the end of the load
 * @param minutes the counters at the start of the load, and after each of its full minutes
 */
public record Outcome(
        boolean completed,
        double startSeconds,
        double writeMillis,
        double eventMillis,

        double readMillis,
        Meter.Reading end,
        List<Meter.Reading> minutes) {}
