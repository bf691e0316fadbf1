// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kvorum.spi.metrics.MetricFamily;
import org.kvorum.spi.metrics.MetricsSnapshot;
import org.kvorum.spi.metrics.Sample;

final class MetricValuesTest {
    private static final MetricValues.Selector X = MetricValues.Selector.all("x");

    private static MetricValues readings(long millis, MetricFamily.Type type, Sample... samples) {
        return new MetricValues(
                millis, new MetricsSnapshot("m", List.of(new MetricFamily("x", type, "help", List.of(samples)))));
    }

    private static Sample times(long upTo10, long upTo100, long all) {
        return new Sample.Distribution(
                Map.of(),
                List.of(
                        new Sample.Bucket(0.010, upTo10),
                        new Sample.Bucket(0.100, upTo100),
                        new Sample.Bucket(Double.POSITIVE_INFINITY, all)),
                0);
    }

    @Test
    void aRateIsTheGrowthOfAllSeriesInASecond() {
        var type = MetricFamily.Type.COUNTER;
        var before = readings(1_000, type, new Sample.Value(Map.of("a", "1"), 5));
        var now = readings(3_000, type, new Sample.Value(Map.of("a", "1"), 15), new Sample.Value(Map.of("a", "2"), 10));
        assertThat(now.rate(before, X)).isEqualTo(10);
        assertThat(now.rate(before, new MetricValues.Selector("x", "a", Set.of("1"))))
                .isEqualTo(5);
        assertThat(now.rate(before, MetricValues.Selector.all("missing"))).isNaN();
    }

    @Test
    void everyRequestForKeysThatDoesNotSucceedHasFailed() {
        var failed = ChartSeries.ALL.stream()
                .filter(series -> series.label().equals("failed"))
                .findFirst()
                .orElseThrow();

        assertThat(failed.reading().of(outcomes(0), outcomes(1))).isEqualTo(3);
    }

    private static MetricValues outcomes(long count) {
        var samples = Stream.of("KV", "Watch")
                .<Sample>flatMap(service -> Stream.of("OK", "Canceled", "DeadlineExceeded", "Unavailable")
                        .map(code -> new Sample.Value(
                                Map.of("grpc_service", "etcdserverpb." + service, "grpc_code", code), (double) count)));
        var family = new MetricFamily("grpc_server_handled_total", MetricFamily.Type.COUNTER, "help", samples.toList());
        return new MetricValues(1000 * count, new MetricsSnapshot("m", List.of(family)));
    }

    @Test
    void aQuantileCountsOnlyTheTimesSinceThen() {
        var type = MetricFamily.Type.HISTOGRAM;
        var before = readings(0, type, times(1_000, 1_000, 1_000));
        var now = readings(1, type, times(1_050, 1_100, 1_100));
        assertThat(now.quantile(before, X, 0.5)).isCloseTo(10, within(0.001));
        assertThat(now.quantile(before, X, 0.75)).isCloseTo(55, within(0.001));
        assertThat(now.quantile(now, X, 0.5)).isNaN();
    }
}
