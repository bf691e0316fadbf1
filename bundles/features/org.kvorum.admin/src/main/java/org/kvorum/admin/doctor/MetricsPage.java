// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.doctor;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The samples of a page in the text format of Prometheus. Immutable. */
final class MetricsPage {
    private static final Pattern SAMPLE =
            Pattern.compile("((?:etcd|kvorum)_\\w+)(?:\\{(.*)})? (-?\\d+(?:\\.\\d*)?(?:[eE][-+]?\\d+)?)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");
    private static final Pattern ID = Pattern.compile("[0-9a-f]{1,16}");
    private static final String BOUND = "le";
    private static final double NANOS_PER_SECOND = 1e9;

    private final Map<Series, Double> samples;

    private record Series(String name, Map<String, String> labels) {}

    private MetricsPage(Map<Series, Double> samples) {
        this.samples = samples;
    }

    /** Reads the samples of etcd and Kvorum that are finite numbers. */
    static MetricsPage parse(String text) {
        var samples = new LinkedHashMap<Series, Double>();
        text.lines().map(SAMPLE::matcher).filter(Matcher::matches).forEach(sample -> {
            var labels = new HashMap<String, String>();
            LABEL.matcher(Objects.requireNonNullElse(sample.group(2), ""))
                    .results()
                    .forEach(label -> labels.put(label.group(1), label.group(2)));
            samples.put(new Series(sample.group(1), labels), Double.valueOf(sample.group(3)));
        });
        return new MetricsPage(samples);
    }

    /** Returns what the counters have counted since an earlier page. */
    MetricsPage since(MetricsPage earlier) {
        var increase = new LinkedHashMap<>(samples);
        increase.replaceAll((series, value) -> value - earlier.samples.getOrDefault(series, 0.0));
        return new MetricsPage(increase);
    }

    /** Returns a sample without labels; 0 if it is missing. */
    long number(String name) {
        return samples.getOrDefault(new Series(name, Map.of()), 0.0).longValue();
    }

    /** Returns a sample in seconds; empty if it is missing. */
    Optional<Duration> seconds(String name, Map<String, String> labels) {
        return Optional.ofNullable(samples.get(new Series(name, labels)))
                .map(seconds -> Duration.ofNanos(Math.round(seconds * NANOS_PER_SECOND)));
    }

    /** Returns the samples of a metric by the value of one label. */
    Map<String, Double> by(String name, String label) {
        var found = new LinkedHashMap<String, Double>();
        samples.forEach((series, value) -> {
            var key = series.labels().get(label);
            if (key != null && series.name().equals(name)) {
                found.put(key, value);
            }
        });
        return found;
    }

    /** Returns the values that a label has in the samples of a metric that are above 0. */
    Stream<String> active(String name, String label) {
        return by(name, label).entrySet().stream()
                .filter(sample -> sample.getValue() > 0)
                .map(Map.Entry::getKey);
    }

    /** Returns the {@linkplain #active active} values of a label that are ids of members. */
    List<Long> ids(String name, String label) {
        return active(name, label)
                .filter(ID.asMatchPredicate())
                .map(id -> Long.parseUnsignedLong(id, 16))
                .toList();
    }

    /**
     * Returns the highest bound of a histogram of seconds that a share of its observations exceeds.
     *
     * @param countMin with fewer observations, the result is empty
     */
    Optional<Duration> exceeded(String name, Map<String, String> labels, double share, int countMin) {
        double count = samples.getOrDefault(new Series(name + "_count", labels), 0.0);
        if (count < countMin) {
            return Optional.empty();
        }
        double seconds = 0;
        for (var sample : samples.entrySet()) {
            var series = sample.getKey();
            var bound = series.labels().getOrDefault(BOUND, "+Inf");
            if (series.name().equals(name + "_bucket")
                    && series.labels().entrySet().containsAll(labels.entrySet())
                    && !bound.equals("+Inf")
                    && count - sample.getValue() >= share * count) {
                seconds = Math.max(seconds, Double.parseDouble(bound));
            }
        }
        return Optional.of(Duration.ofNanos(Math.round(seconds * NANOS_PER_SECOND)));
    }
}
