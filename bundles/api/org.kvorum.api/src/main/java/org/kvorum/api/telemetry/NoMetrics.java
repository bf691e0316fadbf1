// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.telemetry;

import java.util.List;
import java.util.function.DoubleSupplier;

/** Discards all values. */
final class NoMetrics implements Metrics {
    @Override
    public Counter counter(String name, String help, String... labelNames) {
        return labels -> amount -> {};
    }

    @Override
    public Gauge gauge(String name, String help, String... labelNames) {
        return new NoGauge();
    }

    @Override
    public void gauge(String name, String help, List<String> labels, DoubleSupplier value) {}

    @Override
    public Histogram histogram(String name, String help, double start, double factor, int count, String... labelNames) {
        return labels -> value -> {};
    }

    @Override
    public void remove(String name) {}

    private static final class NoGauge implements Gauge {
        @Override
        public void set(double value, String... labelValues) {}

        @Override
        public void add(double amount, String... labelValues) {}
    }
}
