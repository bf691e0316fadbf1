// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.StringJoiner;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Stores numbers by row, server, round and metric, and formats them as the tables of the documentation. */
public final class Measurements {

    private final String rowTitle;
    private final List<Metric> metrics;
    private final Map<String, Map<String, List<Map<Metric, Double>>>> rows = new LinkedHashMap<>();

    /** @param metrics those that the table shows; others are only in the JSON */
    Measurements(String rowTitle, Metric... metrics) {
        this.rowTitle = rowTitle;
        this.metrics = List.of(metrics);
    }

    /** Adds the numbers of one round. The rounds of a server must be added in order. */
    void add(String row, String server, Map<Metric, Double> values) {
        rows.computeIfAbsent(row, key -> new LinkedHashMap<>())
                .computeIfAbsent(server, key -> new ArrayList<>())
                .add(values);
    }

    /** Returns the table in Markdown, with a column for each metric and server. */
    public String table(List<String> servers) {
        return markdown(
                servers,
                (row, metric) -> servers.stream()
                        .map(server -> metric.of(values(row, server, metric)))
                        .map(value -> value.isPresent() ? Metric.format(value.getAsDouble()) : ""));
    }

    /**
     * Returns a table with the ratios of one server to another. Each ratio is computed within one round, in which both
     * ran under the same conditions. The table has the median of these ratios.
     */
    public String ratios(String server, String reference) {
        return markdown(List.of(server + " / " + reference), (row, metric) -> {
            OptionalDouble ratio = ratio(row, metric, server, reference);
            return Stream.of(ratio.isPresent() ? String.format(Locale.ROOT, "%.2f", ratio.getAsDouble()) : "");
        });
    }

    OptionalDouble ratio(String row, Metric metric, String server, String reference) {
        List<Double> above = values(row, server, metric);
        List<Double> below = values(row, reference, metric);
        return median(IntStream.range(0, Math.min(above.size(), below.size()))
                .mapToObj(round -> above.get(round) / below.get(round))
                .filter(Double::isFinite)
                .toList());
    }

    private String markdown(List<String> columns, BiFunction<String, Metric, Stream<String>> cells) {
        StringBuilder text = new StringBuilder(line(
                rowTitle,
                metric -> columns.stream()
                        .map(column -> metric.title().isEmpty() ? column : column + ", " + metric.title())));
        text.append("|---|")
                .append("---:|".repeat(metrics.size() * columns.size()))
                .append('\n');
        rows.keySet().forEach(row -> text.append(line(row, metric -> cells.apply(row, metric))));
        return text.toString();
    }

    private String line(String first, Function<Metric, Stream<String>> cells) {
        return metrics.stream().flatMap(cells).collect(Collectors.joining(" | ", "| " + first + " | ", " |\n"));
    }

    List<Double> values(String row, String server, Metric metric) {
        return rows.getOrDefault(row, Map.of()).getOrDefault(server, List.of()).stream()
                .flatMap(values -> Stream.ofNullable(values.get(metric)))
                .toList();
    }

    static OptionalDouble median(List<Double> values) {
        if (values.isEmpty()) {
            return OptionalDouble.empty();
        }
        List<Double> sorted = values.stream().sorted().toList();
        int middle = sorted.size() / 2;
        return OptionalDouble.of(
                sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2);
    }

    /** Returns all numbers, round by round, as a JSON array. */
    public String json() {
        StringJoiner json = new StringJoiner(",\n", "[\n", "\n]\n");
        rows.forEach((row, servers) -> servers.forEach((server, rounds) -> {
            for (int round = 0; round < rounds.size(); round++) {
                StringJoiner values = new StringJoiner(",", "{", "}");
                rounds.get(round)
                        .forEach((metric, value) -> values.add(
                                String.format(Locale.ROOT, "\"%s\":%s", metric.title(), value.isNaN() ? null : value)));
                json.add(String.format(
                        Locale.ROOT,
                        "{\"%s\":\"%s\",\"server\":\"%s\",\"round\":%d,\"values\":%s}",
                        rowTitle,
                        row,
                        server,
                        round + 1,
                        values));
            }
        }));
        return json.toString();
    }
}
