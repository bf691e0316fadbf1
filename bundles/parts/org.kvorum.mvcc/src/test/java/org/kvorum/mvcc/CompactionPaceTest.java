// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CompactionPaceTest {
    private static final long MICROSECOND = 1000;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            an idle member pauses for the interval         | 5000 |      0 | 1000 | 1000
            a few writes do not slow the compaction        | 5000 |     50 | 1000 | 1000
            more writes get a part of the pause            | 5000 |    500 |    0 | 2500
            many writes get all of it, up to a limit       | 5000 |   2000 |    0 | 5000
            a short slice has a short pause                |  100 |   2000 |    0 | 2000
            as many records are checked as written         | 5000 | 125000 |    0 | 3000
            the interval holds although writes are faster  | 5000 | 250000 | 1000 | 1000
            the interval holds if it is longer than needed | 5000 |   2000 | 9000 | 9000
            """)
    void thePauseFollowsTheWrites(
            String name, long workMicros, long writesPerSecond, long intervalMicros, long pauseMicros) {
        var slice = new CompactionPace.Slice(1000, workMicros * MICROSECOND, writesPerSecond, 1_000_000 * MICROSECOND);
        assertThat(CompactionPace.pause(slice, Duration.ofNanos(intervalMicros * MICROSECOND)))
                .isEqualTo(Duration.ofNanos(pauseMicros * MICROSECOND));
    }
}
