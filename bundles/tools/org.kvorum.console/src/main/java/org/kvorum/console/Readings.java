// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.kvorum.api.telemetry.MetricFamily;
import org.kvorum.api.telemetry.MetricsSnapshot;
import org.kvorum.api.telemetry.Sample;

/** All metrics at one time, by name. */
final class Readings {
    private static final double MILLIS = 1000;

    private final long millis;
    private final Map<String, MetricFamily> families = new HashMap<>();

    Readings(long millis, MetricsSnapshot snapshot) {
        this.millis = millis;
        snapshot.families().forEach(family -> families.put(family.name(), family));
    }

    long millis() {
        return millis;
    }

    private List<Sample> samples(String name) {
        var family = families.get(name);
        return family == null ? List.of() : family.samples();
    }

    /** Returns the sum over all labels. */
    double value(String name) {
        double sum = 0;
        for (var sample : samples(name)) {
            if (sample instanceof Sample.Value value) {
                sum += value.value();
            }
        }
        return sum;
    }

    /** Returns the growth in a second. */
    double rate(Readings before, String name) {
        return Math.max(0, value(name) - before.value(name)) * MILLIS / (millis - before.millis);
    }

    /** Returns a quantile in milliseconds of the times that were recorded since then; 0 if there are none. */
    double quantile(Readings before, String name, double quantile) {
        var counts = buckets(name);
        before.buckets(name).forEach((bound, old) -> counts.computeIfPresent(bound, (same, now) -> now - old));
        long count = counts.isEmpty() ? 0 : counts.lastEntry().getValue();
        if (count <= 0) {
            return 0;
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

    /** Returns the counts over all labels, by the upper bounds of the buckets. */
    private NavigableMap<Double, Long> buckets(String name) {
        var sums = new TreeMap<Double, Long>();
        for (var sample : samples(name)) {
            if (sample instanceof Sample.Distribution distribution) {
                distribution.buckets().forEach(bucket -> sums.merge(bucket.upperBound(), bucket.count(), Long::sum));
            }
        }
        return sums;
    }
}
