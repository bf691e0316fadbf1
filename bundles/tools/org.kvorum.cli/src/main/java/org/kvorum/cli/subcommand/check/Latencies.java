// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.check;

import java.util.Map;
import java.util.TreeMap;

/** Statistics of latencies. Thread-safe. */
final class Latencies {
    private static final double SECOND_NANOS = 1e9;

    private final Map<String, Integer> errors = new TreeMap<>();
    private long count;
    private double mean;
    /** The sum of squared differences from the mean, by Welford's algorithm, which needs no list of all latencies. */
    private double squares;

    private double slowest;

    synchronized void answered(long nanos) {
        double seconds = nanos / SECOND_NANOS;
        count++;
        double off = seconds - mean;
        mean += off / count;
        squares += off * (seconds - mean);
        slowest = Math.max(slowest, seconds);
    }

    synchronized void refused(String error) {
        errors.merge(error, 1, Integer::sum);
    }

    /** Returns the number of successful calls. */
    synchronized long count() {
        return count;
    }

    synchronized double slowestSeconds() {
        return slowest;
    }

    /** Returns the standard deviation. */
    synchronized double deviationSeconds() {
        return count == 0 ? 0 : Math.sqrt(squares / count);
    }

    /** Returns the number of failed calls by error. */
    synchronized Map<String, Integer> errors() {
        return new TreeMap<>(errors);
    }
}
