// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ScrubberTest {
    @ParameterizedTest
    @CsvSource({
        // step, size, interval, pause
        "262144, 1000000, PT8H, PT0.25S",
        "262144, 2147483648, PT8H, PT0.25S",
        "262144, 75497472000, PT8H, PT0.025S",
        "262144, 9000000000000, PT8H, PT0.01S",
        "0, 0, PT8H, PT0.01S",
        "1000000, 4000000, PT4S, PT0.25S"
    })
    void rateFollowsTheSizeWithinBounds(long step, long size, Duration interval, Duration pause) {
        assertThat(Scrubber.pause(step, size, interval)).isCloseTo(pause, Duration.ofNanos(10));
    }
}
