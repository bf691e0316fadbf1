// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

/**
 * What a table shows in one column for each server.
 *
 * @param title the title with the unit; empty if each row has its own unit
 * @param worst whether the table shows the greatest number of all rounds, instead of the median
 */
record Metric(String title, boolean worst) {

    /** For a table with one column for each server. */
    static final Metric VALUE = new Metric("");

    static final Metric THROUGHPUT = new Metric("requests/s");
    static final Metric P99 = new Metric("p99 in ms");
    static final Metric CPU_PER_REQUEST = new Metric("CPU in µs/request");

    Metric(String title) {
        this(title, false);
    }

    /** Returns the number that stands for those of all rounds. */
    OptionalDouble of(List<Double> numbers) {
        return worst ? numbers.stream().mapToDouble(Double::doubleValue).max() : Measurements.median(numbers);
    }

    /** Returns two significant digits of a small fraction, and otherwise a whole number. */
    static String format(double value) {
        boolean whole = value >= 10 || value == Math.rint(value);
        return String.format(Locale.ROOT, whole ? "%,.0f" : "%.2g", value);
    }
}
