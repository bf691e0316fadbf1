// SPDX-License-Identifier: Apache-2.0
package org.kvorum.metrics;

import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;
import org.kvorum.api.telemetry.Metrics.Histogram.HistogramSeries;
import org.kvorum.spi.metrics.Sample;

/** The values of one series. Thread-safe. */
sealed interface Series {
    /** Returns the current values. */
    Sample sample(Map<String, String> labels);

    /** Returns the current values; the earlier sample itself if they have not changed. */
    default Sample sampleAfter(Sample earlier) {
        var now = (Sample.Value) sample(earlier.labels());
        return Double.compare(now.value(), ((Sample.Value) earlier).value()) == 0 ? earlier : now;
    }

    /** A counter. Integer steps, which are the most frequent, use a faster path. */
    final class Count implements Series, CounterSeries {
        private final LongAdder whole = new LongAdder();
        private final DoubleAdder parts = new DoubleAdder();

        @Override
        public void increment() {
            whole.increment();
        }

        @Override
        public void add(double amount) {
            long steps = (long) amount;
            if (steps == amount) {
                whole.add(steps);
            } else {
                parts.add(amount);
            }
        }

        @Override
        public Sample sample(Map<String, String> labels) {
            return new Sample.Value(labels, whole.sum() + parts.sum());
        }
    }

    /** A stored value. */
    final class Level implements Series {
        private final AtomicLong bits = new AtomicLong();

        void set(double value) {
            bits.set(Double.doubleToRawLongBits(value));
        }

        void add(double amount) {
            bits.updateAndGet(old -> Double.doubleToRawLongBits(Double.longBitsToDouble(old) + amount));
        }

        @Override
        public Sample sample(Map<String, String> labels) {
            return new Sample.Value(labels, Double.longBitsToDouble(bits.get()));
        }
    }

    /** Reads its value when it is shown. */
    record Reading(DoubleSupplier value) implements Series {
        @Override
        public Sample sample(Map<String, String> labels) {
            return new Sample.Value(labels, value.getAsDouble());
        }
    }

    /** A histogram. */
    final class Buckets implements Series, HistogramSeries {
        private final double[] bounds;
        private final LongAdder[] counts;
        private final DoubleAdder sum = new DoubleAdder();

        Buckets(double[] bounds) {
            this.bounds = bounds;
            this.counts = new LongAdder[bounds.length + 1];
            for (int i = 0; i < counts.length; i++) {
                counts[i] = new LongAdder();
            }
        }

        @Override
        public void observe(double value) {
            int bucket = 0;
            while (bucket < bounds.length && value > bounds[bucket]) {
                bucket++;
            }
            counts[bucket].increment();
            sum.add(value);
        }

        @Override
        public Sample sampleAfter(Sample earlier) {
            long total = 0;
            for (var count : counts) {
                total += count.sum();
            }
            var known = (Sample.Distribution) earlier;
            return known.count() == total && Double.compare(known.sum(), sum.sum()) == 0
                    ? earlier
                    : sample(earlier.labels());
        }

        @Override
        public Sample sample(Map<String, String> labels) {
            var buckets = new ArrayList<Sample.Bucket>(counts.length);
            long total = 0;
            for (int i = 0; i < counts.length; i++) {
                total += counts[i].sum();
                double bound = i < bounds.length ? bounds[i] : Double.POSITIVE_INFINITY;
                buckets.add(new Sample.Bucket(bound, total));
            }
            return new Sample.Distribution(labels, buckets, sum.sum());
        }
    }
}
