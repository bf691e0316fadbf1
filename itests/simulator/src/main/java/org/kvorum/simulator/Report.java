// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.kvorum.checker.Violation;
import org.kvorum.checker.history.History;

/**
 * The result of a run.
 *
 * @param scenario the scenario of the seed
 * @param violations the violations; empty if there are none
 * @param undecided whether a history has too many requests of unknown outcome to decide in time whether it is correct
 * @param history the history of the clients; after a disaster, the one with the violations, or else the last one
 * @param trace the events, if requested
 * @param traceHash a hash that is different for different runs
 * @param steps the number of tasks
 * @param virtualTime the virtual duration
 * @param counts how often each of the counted events happened
 */
public record Report(
        Scenario scenario,
        List<Violation> violations,
        boolean undecided,
        History history,
        List<String> trace,
        long traceHash,
        long steps,
        Duration virtualTime,
        Map<String, Long> counts) {
    public Report {
        violations = List.copyOf(violations);
        trace = List.copyOf(trace);
        counts = Map.copyOf(counts);
    }

    /** Returns whether there are no violations. */
    public boolean isClean() {
        return violations.isEmpty();
    }
}
