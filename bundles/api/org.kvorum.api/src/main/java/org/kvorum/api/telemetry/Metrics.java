// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.telemetry;

import java.util.List;
import java.util.function.DoubleSupplier;
import org.osgi.annotation.versioning.ProviderType;

/** A registry of metrics. Repeated calls with the same name return the same metric. Thread-safe; nothing blocks. */
@ProviderType
public interface Metrics {
    /** Returns a registry that discards all values, for parts that are assembled without metrics. */
    static Metrics none() {
        return new NoMetrics();
    }

    /** Returns a counter. The name is the full one as it is exposed. */
    Counter counter(String name, String help, String... labelNames);

    /** Returns a gauge. */
    Gauge gauge(String name, String help, String... labelNames);

    /** Adds a gauge whose value is read at each scrape; {@code labels} alternates names and values. */
    void gauge(String name, String help, List<String> labels, DoubleSupplier value);

    /** Returns a histogram with the upper bounds {@code start}, {@code start * factor}, … ({@code count} of them). */
    Histogram histogram(String name, String help, double start, double factor, int count, String... labelNames);

    /** Removes all series with the name, so that it can be registered again. */
    void remove(String name);

    /** A value that only goes up. */
    @ProviderType
    interface Counter {
        /** Adds to the series of the label values. */
        default void add(double amount, String... labelValues) {
            with(labelValues).add(amount);
        }

        /** Returns the series of the label values, for repeated use without a look-up. */
        CounterSeries with(String... labelValues);

        /** One series. */
        @ProviderType
        interface CounterSeries {
            /** Adds one. */
            default void increment() {
                add(1);
            }

            /** Adds. */
            void add(double amount);
        }
    }

    /** A value that goes up and down. */
    @ProviderType
    interface Gauge {
        /** Sets the series of the label values. */
        void set(double value, String... labelValues);

        /** Adds to the series of the label values. */
        void add(double amount, String... labelValues);
    }

    /** Counts values in buckets. */
    @ProviderType
    interface Histogram {
        /** Records a value in the series of the label values. */
        default void observe(double value, String... labelValues) {
            with(labelValues).observe(value);
        }

        /** Returns the series of the label values, for repeated use without a look-up. */
        HistogramSeries with(String... labelValues);

        /** One series. */
        @ProviderType
        @FunctionalInterface
        interface HistogramSeries {
            /** Records a value. */
            void observe(double value);
        }
    }
}
