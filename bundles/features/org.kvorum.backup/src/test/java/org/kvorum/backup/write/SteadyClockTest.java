// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SteadyClockTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);

    private long seconds;
    private long offset;
    private final SteadyClock clock =
            new SteadyClock(() -> Instant.ofEpochSecond(seconds + offset), () -> seconds * 1_000_000_000);

    private long errorAfter(int passed) {
        seconds += passed;
        return clock.instant().getEpochSecond() - seconds;
    }

    @ParameterizedTest
    @ValueSource(longs = {3600, -3600})
    void ignoresAShortStepAndAcceptsOneThatLasts(long step) {
        assertThat(clock.isSteady(MINUTE, HOUR)).isFalse();
        assertThat(errorAfter(60)).isZero();
        assertThat(clock.isSteady(MINUTE, HOUR)).isTrue();
        offset = step;
        assertThat(errorAfter(1)).isZero();
        assertThat(errorAfter(29)).isZero();
        offset = 0;
        assertThat(errorAfter(1)).isZero();

        offset = step;
        assertThat(errorAfter(1)).isZero();
        assertThat(errorAfter(30)).isEqualTo(step);
        assertThat(errorAfter(3000)).isEqualTo(step);
        assertThat(clock.isSteady(MINUTE, HOUR)).isFalse();
        assertThat(errorAfter(600)).isEqualTo(step);
        assertThat(clock.isSteady(MINUTE, HOUR)).isTrue();
    }
}
