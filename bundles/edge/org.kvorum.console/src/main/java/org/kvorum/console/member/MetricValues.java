// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.member;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.kvorum.spi.metrics.MetricFamily;
import org.kvorum.spi.metrics.MetricsSnapshot;
import org.kvorum.spi.metrics.Sample;

/** All metrics at one time, by name. */
final class MetricValues {
    private static final double MILLIS = 1000;

    private final long millis;
    private final Map<String, MetricFamily> families = new HashMap<>();

    /** Selects the series of a metric by their labels. */
    record Selector(String name, Predicate<Map<String, String>> labels) {
        /** Selects those in which a label has one of some values. */
        Selector(String name, String label, Set<String> values) {
            this(name, labels -> values.contains(labels.getOrDefault(label, "")));
        }

        static Selector all(String name) {
            return new Selector(name, labels -> true);
        }

        boolean includes(Sample sample) {
            return labels.test(sample.labels());
        }
    }

    MetricValues(long millis, MetricsSnapshot snapshot) {
        this.millis = millis;
        snapshot.families().forEach(family -> families.put(family.name(), family));
    }

    long millis() {
        return millis;
    }

    private List<Sample> samples(Selector selector) {
        var family = families.get(selector.name());
        return family == null
                ? List.of()
                : family.samples().stream().filter(selector::includes).toList();
    }

    /** Returns the sum of the series; NaN if there is none. */
    double value(Selector selector) {
        return samples(selector).stream()
                .mapToDouble(sample -> sample instanceof Sample.Value value ? value.value() : Double.NaN)
                .reduce(Double::sum)
                .orElse(Double.NaN);
    }

    /** Returns the growth in a second; NaN if a reading lacks the series. */
    double rate(MetricValues before, Selector selector) {
        return Math.max(0, value(selector) - before.value(selector)) * MILLIS / (millis - before.millis);
    }

    /**
     * Returns a quantile in milliseconds of the times that were recorded since then; NaN if there are none. As in
     * Prometheus, the times in a bucket are taken to be spread evenly.
     */
    double quantile(MetricValues before, Selector selector, double quantile) {
        var counts = buckets(selector);
        before.buckets(selector).forEach((bound, old) -> counts.computeIfPresent(bound, (same, now) -> now - old));
        long count = counts.isEmpty() ? 0 : counts.lastEntry().getValue();
        if (count <= 0) {
            return Double.NaN;
        }
        double wanted = quantile * count;
        double lower = 0;
        long below = 0;
        for (var bucket : counts.entrySet()) {
            double upper = bucket.getKey();
            if (bucket.getValue() >= wanted) {
                double part = (wanted - below) / (bucket.getValue() - below);
                return MILLIS * (Double.isInfinite(upper) ? lower : lower + part * (upper - lower));
            }
            lower = upper;
            below = bucket.getValue();
        }
        return MILLIS * lower;
    }

    /** Returns the counts of the series together, by the upper bounds of the buckets. */
    private NavigableMap<Double, Long> buckets(Selector selector) {
        var sums = new TreeMap<Double, Long>();
        for (var sample : samples(selector)) {
            if (sample instanceof Sample.Distribution distribution) {
                distribution.buckets().forEach(bucket -> sums.merge(bucket.upperBound(), bucket.count(), Long::sum));
            }
        }
        return sums;
    }
}
