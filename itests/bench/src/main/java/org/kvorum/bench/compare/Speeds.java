// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The figures of operations, and the speed of each server relative to etcd. A failure has the figure NaN. */
public final class Speeds {
    private final Measurements figures = new Measurements("operation", Metric.VALUE);
    private final Map<String, Row> rows = new LinkedHashMap<>();

    private record Row(String title, String situation, Operation operation) {}

    void add(String situation, Operation operation, String server, double figure) {
        String title = situation + ": " + operation.name();
        if (!server.equals(ServerKind.ETCD)) {
            rows.put(title, new Row(title, situation, operation));
        }
        figures.add(title, server, Map.of(Metric.VALUE, figure));
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    public Measurements figures() {
        return figures;
    }

    /** Returns two tables in Markdown: the operations, with the worst first, and the geometric means. */
    public String tables(List<String> servers) {
        var ours =
                servers.stream().filter(name -> !name.equals(ServerKind.ETCD)).toList();
        var text = new StringBuilder(line(
                "situation | operation | unit",
                Stream.concat(ours.stream().map(name -> name + ", speed"), servers.stream())));
        text.append("|---|---|---|")
                .append("---:|".repeat(ours.size() + servers.size()))
                .append('\n');
        Comparator<Row> worstFirst = Comparator.comparingDouble(
                row -> ours.stream().mapToDouble(name -> rank(row, name)).min().orElse(0));
        for (Row row : rows.values().stream().sorted(worstFirst).toList()) {
            var speeds = ours.stream().map(name -> format(speed(row, name)));
            var values = servers.stream().map(name -> figure(row, name));
            String unit = row.operation.isRate() ? "1/s" : "ms";
            text.append(
                    line(row.situation + " | " + row.operation.name() + " | " + unit, Stream.concat(speeds, values)));
        }
        var inMeans = rows.values().stream()
                .filter(row -> row.operation.role() == Operation.Role.MEAN)
                .collect(Collectors.groupingBy(Row::situation, LinkedHashMap::new, Collectors.toList()));
        if (!inMeans.isEmpty()) {
            text.append('\n')
                    .append(line("geometric mean | operations", ours.stream().map(name -> name + ", speed")));
            text.append("|---|---:|").append("---:|".repeat(ours.size())).append('\n');
            inMeans.forEach((situation, some) -> text.append(line(
                    situation + " | " + some.size(), ours.stream().map(name -> format(mean(some, name))))));
        }
        return text.toString();
    }

    private boolean hasFailed(Row row, String server) {
        return figures.values(row.title, server, Metric.VALUE).contains(Double.NaN);
    }

    private String figure(Row row, String server) {
        var median = Measurements.median(figures.values(row.title, server, Metric.VALUE));
        return hasFailed(row, server) ? "failed" : median.isPresent() ? Metric.format(median.getAsDouble()) : "";
    }

    /** Is NaN unless both servers have a figure from each round. */
    private double speed(Row row, String server) {
        double ratio =
                figures.ratio(row.title, Metric.VALUE, server, ServerKind.ETCD).orElse(Double.NaN);
        boolean failed = hasFailed(row, server) || hasFailed(row, ServerKind.ETCD);
        return failed ? Double.NaN : row.operation.isRate() ? ratio : 1 / ratio;
    }

    private double rank(Row row, String server) {
        double speed = speed(row, server);
        return hasFailed(row, server) ? 0 : Double.isNaN(speed) ? Double.MAX_VALUE : speed;
    }

    private double mean(List<Row> some, String server) {
        return Math.exp(some.stream()
                .mapToDouble(row -> Math.log(speed(row, server)))
                .average()
                .orElseThrow());
    }

    private static String format(double speed) {
        return Double.isNaN(speed) ? "" : String.format(Locale.ROOT, speed < 0.995 ? "**%.2f**" : "%.2f", speed);
    }

    private static String line(String first, Stream<String> cells) {
        return cells.collect(Collectors.joining(" | ", "| " + first + " | ", " |\n"));
    }
}
