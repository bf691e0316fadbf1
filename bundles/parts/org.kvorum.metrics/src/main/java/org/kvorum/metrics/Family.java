// SPDX-License-Identifier: Apache-2.0
package org.kvorum.metrics;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.spi.metrics.MetricFamily;
import org.kvorum.spi.metrics.Sample;

/**
 * All series of one name.
 *
 * @param <S> their kind
 */
final class Family<S extends Series> {
    private final String name;
    private final String help;
    private final String type;
    private final String header;
    private final Class<S> kind;
    private final String[] labelNames;

    private final Supplier<S> newSeries;

    /** By the given label values, for callers. */
    private final Map<Key, S> byValues = new ConcurrentHashMap<>();

    /** By label text, in the order of the page. */
    private final Map<String, Shown> shown = new ConcurrentSkipListMap<>();

    Family(String name, String help, String type, Class<S> kind, String[] labelNames, Supplier<S> newSeries) {
        this.name = name;
        this.help = help;
        this.type = type;
        this.header = PrometheusWriter.family(name, help, type);
        this.kind = kind;
        this.newSeries = newSeries;
        this.labelNames = labelNames.clone();
        if (labelNames.length == 0) {
            // A series without labels is shown even before its first value.
            var _ = with();
        }
    }

    /** Returns this family, if its series have the requested type. */
    @SuppressWarnings("unchecked") // the kind was just compared
    <T extends Series> Family<T> as(Class<T> wanted) {
        if (wanted != kind) {
            throw new IllegalArgumentException(name + " is already registered as a different kind of " + type);
        }
        return (Family<T>) this;
    }

    S with(String... labelValues) {
        var key = new Key(labelValues);
        var series = byValues.get(key);
        return series == null ? byValues.computeIfAbsent(key, this::create) : series;
    }

    /** Adds an existing series, and replaces one with the same labels. */
    void put(S series, String... labelValues) {
        byValues.put(new Key(labelValues), series);
        show(series, labelValues);
    }

    void writeTo(StringBuilder page) {
        if (shown.isEmpty()) {
            return;
        }
        page.append(header);
        shown.forEach((labels, each) -> page.append(each.lines(name, labels)));
    }

    /** Returns the current values of the family, or empty if it has no series. */
    Optional<MetricFamily> snapshot() {
        var samples = shown.values().stream().map(Shown::sample).toList();
        return samples.isEmpty()
                ? Optional.empty()
                : Optional.of(new MetricFamily(
                        name, MetricFamily.Type.valueOf(type.toUpperCase(Locale.ROOT)), help, samples));
    }

    private void show(S series, String[] labelValues) {
        if (labelValues.length != labelNames.length) {
            throw new IllegalArgumentException(name + " has the labels " + new TreeSet<>(List.of(labelNames))
                    + ", which does not match the number of values given");
        }
        var labels = new TreeMap<String, String>();
        for (int i = 0; i < labelNames.length; i++) {
            labels.put(labelNames[i], labelValues[i]);
        }
        shown.put(PrometheusWriter.labels(labels), new Shown(Collections.unmodifiableMap(labels), series));
    }

    /** A series and its labels. */
    private static final class Shown {
        private final Map<String, String> labels;
        private final Series series;

        /** Most series do not change between two pages. */
        private volatile @Nullable Lines last;

        Shown(Map<String, String> labels, Series series) {
            this.labels = labels;
            this.series = series;
        }

        Sample sample() {
            return series.sample(labels);
        }

        @SuppressWarnings("ReferenceEquality") // see sampleAfter
        String lines(String name, String labelText) {
            var lines = last;
            var sample = lines == null ? sample() : series.sampleAfter(lines.sample);
            if (lines == null || sample != lines.sample) {
                lines = new Lines(sample, PrometheusWriter.sample(name, labelText, sample));
                last = lines;
            }
            return lines.text;
        }
    }

    private record Lines(Sample sample, String text) {}

    private S create(Key key) {
        var series = newSeries.get();
        show(series, key.values);
        return series;
    }

    private static final class Key {
        private final String[] values;

        Key(String[] values) {
            this.values = values.clone();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key that && Arrays.equals(values, that.values);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(values);
        }
    }
}
