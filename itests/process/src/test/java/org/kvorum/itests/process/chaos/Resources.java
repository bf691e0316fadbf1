// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.chaos;

import java.awt.Color;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.knowm.xchart.BitmapEncoder;
import org.knowm.xchart.XYChartBuilder;
import org.knowm.xchart.internal.chartpart.Chart;
import org.knowm.xchart.style.markers.SeriesMarkers;
import org.kvorum.checker.history.History;
import org.kvorum.itests.process.cluster.ClusterMember;

/** Records what the members use over time, and decides whether it levels off. Needs Linux. One thread. */
final class Resources {
    static final int METRICS_PORT = 2381;

    private static final double MB = 1e6;
    private static final double GROWTH_MAX = 1.15;

    /** A figure, and the growth that counts as noise. */
    enum Figure {
        HEAP("live heap, MB", 10),
        NATIVE("resident memory without heap and files, MB", 20),
        THREADS("threads", 4),
        DESCRIPTORS("file descriptors", 8),
        DISK("data directory, MB", 64),
        LATENCY("latency, ms", 5);

        private final String title;
        private final double noise;

        Figure(String title, double noise) {
            this.title = title;
            this.noise = noise;
        }
    }

    private record Sample(double minutes, double value) {}

    private final Map<Figure, Map<String, List<Sample>>> samples = new EnumMap<>(Figure.class);

    void add(Figure figure, String series, double minutes, double value) {
        samples.computeIfAbsent(figure, absent -> new TreeMap<>())
                .computeIfAbsent(series, absent -> new ArrayList<>())
                .add(new Sample(minutes, value));
    }

    void measure(String series, ClusterMember member, double minutes) throws IOException {
        var metrics = metrics(member);
        var status = Files.readAllLines(Path.of("/proc/" + member.process().pid() + "/status"));
        double anonymous = number(status, "RssAnon:") * 1024;
        add(Figure.NATIVE, series, minutes, (anonymous - number(metrics, "go_memstats_heap_sys_bytes ")) / MB);
        add(Figure.THREADS, series, minutes, number(status, "Threads:"));
        add(Figure.DESCRIPTORS, series, minutes, number(metrics, "process_open_fds "));
        add(Figure.DISK, series, minutes, size(member.unit().dataDirectory().toFile()) / MB);
    }

    /**
     * Runs a full collection, because the garbage in the used heap is several times the live objects. Leaves their
     * class histogram in the member's directory.
     */
    void measureHeap(String series, ClusterMember member, double minutes) throws IOException, InterruptedException {
        var histogram = member.process().jcmd("GC.class_histogram");
        Files.writeString(member.unit().directory().resolve("heap." + (int) minutes), histogram);
        // The last line is "Total INSTANCES BYTES".
        var text = histogram.strip();
        add(Figure.HEAP, series, minutes, Long.parseLong(text.substring(text.lastIndexOf(' ') + 1)) / MB);
    }

    void measure(History history, double minutes) {
        var millis = history.operations().stream()
                .filter(operation -> !operation.isUnknown())
                .map(operation -> (operation.respondedAt() - operation.invokedAt()) / 1e6)
                .toList();
        add(Figure.LATENCY, "p50", minutes, quantile(millis, 0.5));
        add(Figure.LATENCY, "p99", minutes, quantile(millis, 0.99));
    }

    static List<String> metrics(ClusterMember member) throws IOException {
        var url = URI.create("http://" + member.unit().host() + ":" + METRICS_PORT + "/metrics");
        try (var in = url.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    static double number(List<String> lines, String prefix) {
        var line = lines.stream().filter(each -> each.startsWith(prefix)).findFirst();
        var rest = line.orElseThrow(() -> new AssertionError("no line begins with " + prefix))
                .substring(prefix.length());
        return Double.parseDouble(rest.strip().split(" ", -1)[0]);
    }

    /** A file that is deleted meanwhile has the length 0. */
    private static long size(File file) {
        return file.length()
                + Stream.ofNullable(file.listFiles())
                        .flatMap(Stream::of)
                        .mapToLong(Resources::size)
                        .sum();
    }

    private static double quantile(List<Double> values, double quantile) {
        return values.stream().sorted().toList().get((int) (quantile * (values.size() - 1)));
    }

    /** The medians of a series in the second and last quarter of a run. The first quarter is the warm-up. */
    record Trend(Figure figure, String series, double early, double late) {
        boolean grows() {
            return late > early + Math.abs(early) * (GROWTH_MAX - 1) + figure.noise;
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%-44s %-24s %8.1f %8.1f%s",
                    figure.title,
                    series,
                    early,
                    late,
                    grows() ? "  grows" : "");
        }
    }

    List<Trend> trends() {
        var trends = new ArrayList<Trend>();
        samples.forEach((figure, all) -> all.forEach((name, series) -> {
            var values = series.stream().map(Sample::value).toList();
            int quarter = values.size() / 4;
            if (quarter > 0) {
                trends.add(new Trend(
                        figure,
                        name,
                        quantile(values.subList(quarter, 2 * quarter), 0.5),
                        quantile(values.subList(values.size() - quarter, values.size()), 0.5)));
            }
        }));
        return trends;
    }

    /** Writes a PNG file with a chart for each figure. */
    @SuppressWarnings("rawtypes") // the parameter of XChart's encoder
    void plot(Path file) throws IOException {
        var charts = new ArrayList<Chart>();
        samples.forEach((figure, all) -> {
            var chart = new XYChartBuilder()
                    .width(640)
                    .height(300)
                    .title(figure.title)
                    .xAxisTitle("minutes")
                    .build();
            chart.getStyler().setChartBackgroundColor(Color.WHITE).setLegendBorderColor(Color.WHITE);
            chart.getStyler().setYAxisMin(0.0);
            all.forEach((name, series) -> chart.addSeries(
                            name,
                            series.stream().map(Sample::minutes).toList(),
                            series.stream().map(Sample::value).toList())
                    .setMarker(SeriesMarkers.NONE)
                    .setLineWidth(1));
            charts.add(chart);
        });
        BitmapEncoder.saveBitmap(charts, charts.size() / 2, 2, file.toString(), BitmapEncoder.BitmapFormat.PNG);
    }
}
