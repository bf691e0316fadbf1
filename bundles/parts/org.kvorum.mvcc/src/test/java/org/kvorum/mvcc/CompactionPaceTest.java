// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CompactionPaceTest {
    private static final long MILLISECOND = 1_000_000;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            an idle member pauses for the interval         | 5 |     0 |  10 |  10
            a few writes do not slow the compaction        | 5 |    50 |  10 |  10
            more writes get a part of the pause            | 5 |   500 |  10 |  50
            many writes get all of it                      | 5 |  2000 |  10 | 100
            a short slice has a short pause                | 1 |  2000 |  10 |  20
            as many records are checked as written         | 5 | 20000 |  10 |  45
            the interval holds although writes are faster  | 5 | 90000 |  10 |  10
            the interval holds if it is longer than needed | 5 |  2000 | 300 | 300
            """)
    void thePauseFollowsTheWrites(
            String name, long workMillis, long writesPerSecond, long intervalMillis, long pauseMillis) {
        var slice = new CompactionPace.Slice(1000, workMillis * MILLISECOND, writesPerSecond, 1000 * MILLISECOND);
        assertThat(CompactionPace.pause(slice, Duration.ofMillis(intervalMillis)))
                .isEqualTo(Duration.ofMillis(pauseMillis));
    }
}
