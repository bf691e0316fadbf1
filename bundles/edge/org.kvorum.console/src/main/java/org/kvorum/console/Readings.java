// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
        var now = buckets(name);
        var then = before.buckets(name);
        var counts = new ArrayList<Sample.Bucket>();
        for (int i = 0; i < now.size(); i++) {
            long old = i < then.size() ? then.get(i).count() : 0;
            counts.add(new Sample.Bucket(now.get(i).upperBound(), now.get(i).count() - old));
        }
        long count = counts.isEmpty() ? 0 : counts.get(counts.size() - 1).count();
        if (count <= 0) {
            return 0;
        }
        double wanted = quantile * count;
        double lower = 0;
        long below = 0;
        for (var bucket : counts) {
            if (bucket.count() >= wanted) {
                boolean last = Double.isInfinite(bucket.upperBound());
                double part = (wanted - below) / (bucket.count() - below);
                return MILLIS * (last ? lower : lower + part * (bucket.upperBound() - lower));
            }
            lower = bucket.upperBound();
            below = bucket.count();
        }
        return MILLIS * lower;
    }

    /** Returns the buckets over all labels. */
    private List<Sample.Bucket> buckets(String name) {
        var sums = new ArrayList<Sample.Bucket>();
        for (var sample : samples(name)) {
            if (sample instanceof Sample.Distribution distribution) {
                for (int i = 0; i < distribution.buckets().size(); i++) {
                    var bucket = distribution.buckets().get(i);
                    if (i == sums.size()) {
                        sums.add(bucket);
                    } else {
                        sums.set(
                                i,
                                new Sample.Bucket(
                                        bucket.upperBound(), sums.get(i).count() + bucket.count()));
                    }
                }
            }
        }
        return sums;
    }
}
