// SPDX-License-Identifier: Apache-2.0
package org.kvorum.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BackoffTest {
    private final Backoff backoff = new Backoff(Duration.ofMillis(100), Duration.ofMillis(750));

    @Test
    void doublesUpToTheLimitWithoutOverflow() {
        assertThat(IntStream.of(-1, 0, 1, 2, 3, 40, 64, Integer.MAX_VALUE)
                        .mapToLong(retries -> backoff.delay(retries).toMillis()))
                .containsExactly(100L, 100L, 200L, 400L, 750L, 750L, 750L, 750L);
    }

    @Test
    void jitterTakesAwayUpToAHalf() {
        var random = new SplittableRandom(1);
        var millis = IntStream.range(0, 1000)
                .mapToLong(i -> backoff.jittered(1, random).toMillis())
                .summaryStatistics();
        assertThat(millis.getMin()).isBetween(100L, 105L);
        assertThat(millis.getMax()).isBetween(195L, 200L);
    }
}
