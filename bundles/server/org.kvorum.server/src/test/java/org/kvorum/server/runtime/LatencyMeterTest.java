// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LatencyMeterTest {
    private long nanos;
    private final LatencyMeter meter = new LatencyMeter(() -> nanos);

    /** The times are in ms: {@code b} is a batch, {@code r} one that still runs, and {@code p} a pause. */
    @ParameterizedTest
    @CsvSource({
        "b5 b7, 7, 0",
        "b300 p700 b300 p700 b400, 400, 2400",
        "b300 p2000, 300, 300",
        "b300 p3000, 0, 0",
        "b300 b5 b200, 200, 200",
        "b300 p4000 b200, 200, 200",
        "b5 r2000, 2000, 2000",
        "b2000 r500, 2000, 2500",
        "b300 p2000 r5, 300, 300"
    })
    void onlyAnUnbrokenRowOfSlowBatchesCounts(String course, long delay, long slowFor) {
        for (var part : course.split(" ", -1)) {
            if (part.charAt(0) != 'p') {
                meter.begin(nanos);
            }
            nanos += Duration.ofMillis(Long.parseLong(part.substring(1))).toNanos();
            if (part.charAt(0) == 'b') {
                meter.end();
            }
        }
        assertThat(meter.latency()).isEqualTo(new WriteLatency(Duration.ofMillis(delay), Duration.ofMillis(slowFor)));
    }
}
