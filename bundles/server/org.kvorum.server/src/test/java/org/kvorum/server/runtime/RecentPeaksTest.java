// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RecentPeaksTest {
    private final RecentPeaks peaks = new RecentPeaks(10);

    /** Monotonic times may be negative. */
    private static long at(double seconds) {
        return Math.round((seconds - 5) * 1e9);
    }

    @Test
    void aLevelNeedsThreeSecondsAndEndsWithTheWindow() {
        peaks.add(9, at(0.1), at(0.2));
        peaks.add(8, at(0.3), at(0.4));
        peaks.add(7, at(2.1), at(2.2));
        assertThat(peaks.level(at(3))).isZero();

        peaks.add(6, at(6.1), at(6.2));
        assertThat(peaks.level(at(9.9))).isEqualTo(6);
        assertThat(peaks.level(at(10))).isZero();
    }

    @Test
    void aLongDelayCountsForAllItsSeconds() {
        peaks.add(600, at(0), at(600));

        assertThat(peaks.level(at(607))).isEqualTo(600);
        assertThat(peaks.level(at(608))).isZero();
    }
}
