// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MeasurementsTest {

    private static final Metric SPEED = new Metric("ops/s");
    private static final Metric CPU = new Metric("CPU");

    private final Measurements measurements = new Measurements("load", SPEED, CPU);

    @Test
    void ratiosArePairedWithinTheRoundBeforeTheMedianIsTaken() {
        // The machine gets slower in each round: the ratio of the medians would be 200/100, while the median of the
        // paired ratios is 3.
        add("A", 300, 1.5);
        add("B", 100, 3);
        add("A", 200, 1.5);
        add("B", 100, 3);
        add("A", 30, 1.5);
        add("B", 10, 3);
        assertThat(measurements.table(List.of("A", "B"))).isEqualTo("""
                | load | A, ops/s | B, ops/s | A, CPU | B, CPU |
                |---|---:|---:|---:|---:|
                | put | 200 | 100 | 1.5 | 3 |
                """);
        assertThat(measurements.ratios("A", "B")).isEqualTo("""
                | load | A / B, ops/s | A / B, CPU |
                |---|---:|---:|
                | put | 3.00 | 0.50 |
                """);
    }

    @Test
    void aServerWithoutNumbersHasEmptyCells() {
        add("A", 300, 1);

        assertThat(measurements.table(List.of("A", "B"))).contains("| put | 300 |  | 1 |  |");
        assertThat(measurements.ratios("A", "B")).contains("| put |  |  |");
    }

    @Test
    void theWorstRoundIsShownBesideTheMedian() {
        Metric worst = new Metric("worst", true);
        Measurements gaps = new Measurements("what", Metric.VALUE, worst);
        List.of(1.0, 9.0, 2.0).forEach(value -> gaps.add("kill", "A", Map.of(Metric.VALUE, value, worst, value)));

        assertThat(gaps.table(List.of("A"))).contains("| what | A | A, worst |", "| kill | 2 | 9 |");
    }

    @Test
    void smallFractionsHaveTwoDigits() {
        assertThat(Stream.of(0.0, 0.1, 1.44, 9.97, 22.4, 59_058.2).map(Metric::format))
                .containsExactly("0", "0.10", "1.4", "10", "22", "59,058");
    }

    @Test
    void jsonHoldsEveryRound() {
        add("A", 1, 2);
        add("A", 3, 4);
        assertThat(measurements.json())
                .contains("\"load\":\"put\",\"server\":\"A\",\"round\":2,\"values\":{")
                .contains("\"ops/s\":3.0");
    }

    @Test
    void medianOfAnEvenNumberIsTheMeanOfTheMiddleTwo() {
        assertThat(Measurements.median(List.of(4.0, 1.0, 100.0, 2.0))).hasValue(3.0);
        assertThat(Measurements.median(List.of())).isEmpty();
    }

    private void add(String server, double speed, double cpu) {
        measurements.add("put", server, Map.of(SPEED, speed, CPU, cpu));
    }
}
