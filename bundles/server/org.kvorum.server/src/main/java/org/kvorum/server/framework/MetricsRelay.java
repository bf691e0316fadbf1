// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.telemetry.Metrics;

/**
 * Forwards metrics to a registry that may appear, disappear and be replaced while the metrics are in use. Each new
 * registry gets all metrics again, with counters at zero, as after a restart of the process. Thread-safe; costs one
 * more volatile read for each update.
 */
final class MetricsRelay implements Metrics {
    private final Map<String, Family> families = new LinkedHashMap<>();
    private volatile Metrics target = Metrics.none();

    /** Sets the target registry; {@code null} for none. */
    synchronized void setTarget(@Nullable Metrics next) {
        var registry = next == null ? Metrics.none() : next;
        target = registry;
        families.values().forEach(family -> family.setTarget(registry));
    }

    @Override
    public synchronized Counter counter(String name, String help, String... labelNames) {
        Labelled<Counter.CounterSeries> family =
                labelled(name, registry -> registry.counter(name, help, labelNames)::with);
        return labels -> {
            var series = family.with(labels);
            return amount -> requireNonNull(series.get()).add(amount);
        };
    }

    @Override
    public synchronized Gauge gauge(String name, String help, String... labelNames) {
        var current = labelled(name, registry -> {
                    var gauge = registry.gauge(name, help, labelNames);
                    return labels -> gauge;
                })
                .with(new String[0]);
        return new Gauge() {
            @Override
            public void set(double value, String... labelValues) {
                requireNonNull(current.get()).set(value, labelValues);
            }

            @Override
            public void add(double amount, String... labelValues) {
                requireNonNull(current.get()).add(amount, labelValues);
            }
        };
    }

    @Override
    public synchronized void gauge(String name, String help, List<String> labels, DoubleSupplier value) {
        var readings = (Readings) families.computeIfAbsent(name, key -> new Readings(name, help));
        readings.add(List.copyOf(labels), value, target);
    }

    @Override
    public synchronized Histogram histogram(
            String name, String help, double start, double factor, int count, String... labelNames) {
        Labelled<Histogram.HistogramSeries> family =
                labelled(name, registry -> registry.histogram(name, help, start, factor, count, labelNames)::with);
        return labels -> {
            var series = family.with(labels);
            return value -> requireNonNull(series.get()).observe(value);
        };
    }

    @SuppressWarnings("unchecked") // a name has one kind of metric
    private <S> Labelled<S> labelled(String name, Function<Metrics, Function<String[], S>> register) {
        return (Labelled<S>) families.computeIfAbsent(name, key -> new Labelled<>(register, target));
    }

    @Override
    public synchronized void remove(String name) {
        families.remove(name);
        target.remove(name);
    }

    /** A metric that can be registered again at a new target. */
    private interface Family {
        void setTarget(Metrics registry);
    }

    private static final class Readings implements Family {
        private final String name;
        private final String help;
        private final Map<List<String>, DoubleSupplier> readings = new LinkedHashMap<>();

        Readings(String name, String help) {
            this.name = name;
            this.help = help;
        }

        void add(List<String> labels, DoubleSupplier value, Metrics registry) {
            readings.put(labels, value);
            registry.gauge(name, help, labels, value);
        }

        @Override
        public void setTarget(Metrics registry) {
            readings.forEach((labels, value) -> registry.gauge(name, help, labels, value));
        }
    }

    /** A metric that is updated, not read. Each reference points to the series in the current registry. */
    private static final class Labelled<S> implements Family {
        private final Function<Metrics, Function<String[], S>> register;
        private final Map<List<String>, AtomicReference<S>> series = new ConcurrentHashMap<>();
        private volatile Function<String[], S> target;

        Labelled(Function<Metrics, Function<String[], S>> register, Metrics registry) {
            this.register = register;
            this.target = register.apply(registry);
        }

        @Override
        public synchronized void setTarget(Metrics registry) {
            target = register.apply(registry);
            series.forEach((labels, current) -> current.set(target.apply(labels.toArray(String[]::new))));
        }

        AtomicReference<S> with(String[] labels) {
            var known = series.get(Arrays.asList(labels));
            return known == null ? add(labels) : known;
        }

        private synchronized AtomicReference<S> add(String[] labels) {
            return series.computeIfAbsent(List.of(labels), key -> new AtomicReference<>(target.apply(labels)));
        }
    }
}
