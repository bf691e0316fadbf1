// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.awt.Color;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.knowm.xchart.VectorGraphicsEncoder;
import org.knowm.xchart.VectorGraphicsEncoder.VectorGraphicsFormat;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYChartBuilder;
import org.knowm.xchart.style.Styler.LegendPosition;
import org.knowm.xchart.style.markers.SeriesMarkers;
import org.kvorum.bench.compare.Cold;
import org.kvorum.bench.compare.Measurements;

/** Draws the latency of servers in the first seconds after their start. */
final class ColdPlot {

    private static final int WIDTH = 900;
    private static final int HEIGHT = 450;

    private ColdPlot() {}

    /** Writes an SVG file with one line for each server and load. */
    static void write(Measurements seconds, List<String> servers, Path file) throws IOException {
        XYChart chart = new XYChartBuilder()
                .width(WIDTH)
                .height(HEIGHT)
                .xAxisTitle("seconds")
                .yAxisTitle("p99 ms")
                .build();
        // Each character of a label is a shape of its own in the file, so there are few and short ones.
        chart.getStyler()
                .setYAxisLogarithmic(true)
                .setYAxisDecimalPattern("0.#")
                .setXAxisDecimalPattern("0")
                .setXAxisTickMarkSpacingHint(120)
                .setYAxisTickMarkSpacingHint(80)
                .setPlotGridLinesVisible(false)
                .setChartBackgroundColor(Color.WHITE)
                .setLegendPosition(LegendPosition.InsideNE);
        for (String load : Cold.LOADS) {
            for (String server : servers) {
                List<Double> latencies = seconds.latenciesBySecond(load, server);
                List<Integer> numbers = new ArrayList<>();
                for (int second = 1; second <= latencies.size(); second++) {
                    numbers.add(second);
                }
                if (!latencies.isEmpty()) {
                    chart.addSeries(server + ", " + load, numbers, latencies).setMarker(SeriesMarkers.NONE);
                }
            }
        }
        try (OutputStream out = Files.newOutputStream(file)) {
            VectorGraphicsEncoder.saveVectorGraphic(chart, out, VectorGraphicsFormat.SVG);
        }
    }
}
