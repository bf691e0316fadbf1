// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.StringJoiner;

/**
 * A column of a table.
 *
 * @param title the title with the unit
 * @param decimals the number of decimals to show
 * @param values the title of the metric that has the numbers, usually its own
 * @param shown which of a server's numbers to show
 */
public record Metric(String title, int decimals, String values, Shown shown) {

    /** How to select one of several numbers. */
    public enum Shown {
        MEDIAN,
        LEAST,
        MOST
    }

    public Metric(String title, int decimals) {
        this(title, decimals, title, Shown.MEDIAN);
    }

    /** Returns a column with the minimum of this metric. */
    Metric least(String title) {
        return new Metric(title, decimals, values, Shown.LEAST);
    }

    /** Returns a column with the maximum of this metric. */
    Metric most(String title) {
        return new Metric(title, decimals, values, Shown.MOST);
    }

    /** Returns the number to show. */
    OptionalDouble of(List<Double> numbers) {
        return switch (shown) {
            case MEDIAN -> Measurements.median(numbers);
            case LEAST -> numbers.stream().mapToDouble(Double::doubleValue).min();
            case MOST -> numbers.stream().mapToDouble(Double::doubleValue).max();
        };
    }

    /** Returns numbers with their titles, in one line. */
    static String describe(Map<Metric, Double> values) {
        StringJoiner line = new StringJoiner("; ");
        values.forEach((metric, value) -> line.add(metric.title + " " + metric.format(value)));
        return line.toString();
    }

    String format(double value) {
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }
}
