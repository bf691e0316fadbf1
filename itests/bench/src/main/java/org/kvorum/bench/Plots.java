// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.imageio.ImageIO;
import org.knowm.xchart.BitmapEncoder;
import org.knowm.xchart.CategoryChart;
import org.knowm.xchart.CategoryChartBuilder;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYChartBuilder;
import org.knowm.xchart.XYSeries.XYSeriesRenderStyle;
import org.knowm.xchart.internal.chartpart.Chart;
import org.knowm.xchart.style.markers.SeriesMarkers;
import org.kvorum.bench.compare.Fault;
import org.kvorum.bench.compare.Impact;
import org.kvorum.bench.compare.Measurements;
import org.kvorum.bench.compare.Metric;
import org.kvorum.bench.load.Trickle.Outcome;

/** Draws measurements. */
final class Plots {

    private static final int WIDTH = 900;
    private static final int HEIGHT = 450;
    private static final Color[] COLORS = {new Color(0x1f6feb), Color.GRAY};

    private Plots() {}

    /**
     * Writes a PNG file with a bar for each server and row.
     *
     * @param rows a regular expression that a part of the name of a row must match
     */
    static void bars(Measurements table, Metric metric, String rows, List<String> servers, Path file)
            throws IOException {
        CategoryChart chart = new CategoryChartBuilder()
                .width(WIDTH)
                .height(HEIGHT * 2 / 3)
                .yAxisTitle(metric.title())
                .build();
        chart.getStyler()
                .setOverlapped(false)
                .setYAxisMin(0.0)
                .setYAxisDecimalPattern("#,##0")
                .setPlotGridVerticalLinesVisible(false)
                .setChartBackgroundColor(Color.WHITE)
                .setSeriesColors(COLORS);
        for (String server : servers) {
            Map<String, Double> medians = table.medians(metric, server);
            medians.keySet().removeIf(Pattern.compile(rows).asPredicate().negate());
            if (!medians.isEmpty()) {
                chart.addSeries(server, List.copyOf(medians.keySet()), List.copyOf(medians.values()));
            }
        }
        save(chart, file);
    }

    /** Writes a PNG file with a chart for each fault, which has a dot for each put. */
    static void faults(Map<Fault, Map<String, Impact>> impacts, List<String> servers, Duration timeout, Path file)
            throws IOException {
        int width = WIDTH * 2 / 3;
        int height = HEIGHT * 3 / 5;
        int columns = Math.min(2, impacts.size());
        var picture = new BufferedImage(columns * width, (impacts.size() + 1) / 2 * height, BufferedImage.TYPE_INT_RGB);
        Graphics2D graphics = picture.createGraphics();
        graphics.setColor(Color.WHITE);
        graphics.fillRect(0, 0, picture.getWidth(), picture.getHeight());
        int index = 0;
        for (var fault : impacts.entrySet()) {
            XYChart chart = new XYChartBuilder()
                    .width(width)
                    .height(height)
                    .title(fault.getKey().title())
                    .xAxisTitle("seconds since the fault began")
                    .yAxisTitle("latency ms")
                    .build();
            drawPuts(chart, fault.getValue(), servers, timeout);
            graphics.drawImage(BitmapEncoder.getBufferedImage(chart), index % 2 * width, index / 2 * height, null);
            index++;
        }
        graphics.dispose();
        Files.createDirectories(file.toAbsolutePath().getParent());
        ImageIO.write(picture, "png", file.toFile());
    }

    /** Failed puts are at the first power of ten that is well above the timeout, in a row for each server. */
    private static void drawPuts(XYChart chart, Map<String, Impact> impacts, List<String> servers, Duration timeout) {
        double failed = Math.ceil(Math.log10(2.0 * timeout.toMillis()));
        chart.getStyler()
                .setDefaultSeriesRenderStyle(XYSeriesRenderStyle.Scatter)
                .setYAxisMin(0.0)
                .setYAxisMax(failed + 0.2)
                .setYAxisTickMarkSpacingHint(30)
                .setPlotGridVerticalLinesVisible(false)
                .setChartBackgroundColor(Color.WHITE)
                .setLegendBorderColor(Color.WHITE)
                .setMarkerSize(4);
        // XChart's logarithmic axis cannot have custom labels. It loops forever if two ticks get the same label.
        chart.getStyler()
                .setyAxisTickLabelsFormattingFunction(power -> power == failed
                        ? "failed"
                        : new BigDecimal(Math.pow(10, power), new MathContext(3)).toPlainString());
        for (int i = servers.size() - 1; i >= 0; i--) {
            Impact impact = impacts.get(servers.get(i));
            if (impact != null) {
                double row = failed + 0.15 * i;
                List<Outcome> puts = impact.puts()
                        .filter(put -> put.sent() - impact.begin() > -2e9)
                        .toList();
                chart.addSeries(
                                servers.get(i),
                                puts.stream()
                                        .map(put -> (put.sent() - impact.begin()) / 1e9)
                                        .toList(),
                                puts.stream()
                                        .map(put -> put.ok()
                                                ? Math.log10(Math.max(1, (put.ended() - put.sent()) / 1e6))
                                                : row)
                                        .toList())
                        .setMarker(SeriesMarkers.CIRCLE)
                        .setMarkerColor(COLORS[i]);
            }
        }
    }

    private static void save(Chart<?, ?> chart, Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        BitmapEncoder.saveBitmap(chart, file.toString(), BitmapEncoder.BitmapFormat.PNG);
    }
}
