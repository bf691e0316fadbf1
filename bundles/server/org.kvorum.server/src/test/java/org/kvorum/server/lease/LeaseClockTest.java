// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LeaseClockTest {
    private static final long SLACK = LeaseClock.SLACK.toNanos();

    /** Close to the overflow, which a monotonic clock may pass. */
    private long real = Long.MAX_VALUE - SLACK;

    private final LeaseClock clock = new LeaseClock(() -> real);
    private final long start = clock.nanos();

    @Test
    void runsLikeTheRealClockWhileTheMemberWorks() {
        for (int i = 0; i < 100; i++) {
            real += SLACK / 3;
            clock.worked(clock.nanos());
        }
        assertThat(clock.nanos()).isEqualTo(real);
    }

    @Test
    void stopsDuringAStallAndDoesNotCatchUp() {
        real += 100 * SLACK;
        clock.worked(start);
        assertThat(clock.nanos() - start).isEqualTo(SLACK);

        clock.worked(clock.nanos());
        real += 5;
        assertThat(clock.nanos() - start).isEqualTo(SLACK + 5);
    }
}
