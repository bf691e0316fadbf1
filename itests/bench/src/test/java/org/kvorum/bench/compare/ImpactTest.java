// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.kvorum.bench.load.Trickle.Outcome;

class ImpactTest {

    private static final long STEP = 50_000_000;
    private static final long STEPS = 240;

    @Test
    void anOutageOfOneMemberIsNotHiddenByAnother() {
        for (long steps = 1; steps <= STEPS; steps++) {
            Impact impact = withOutage(0, steps, false);
            assertThat(impact.longestPause()).isEqualTo((steps + 1) * STEP);
            assertThat(impact.failed()).isEqualTo(steps);
        }
    }

    @Test
    void putsThatWaitAreSlowButHaveNotFailed() {
        for (long steps = 4; steps <= STEPS; steps++) {
            Impact impact = withOutage(0, steps, true);
            assertThat(impact.longestPause()).isEqualTo((steps + 1) * STEP);
            assertThat(impact.failed()).isZero();
        }
    }

    @Test
    void outagesOutsideTheMeasurementDoNotCount() {
        for (Impact impact : List.of(withOutage(-15, -5, false), withOutage(STEPS, STEPS + 10, false))) {
            assertThat(impact.longestPause()).isEqualTo(STEP);
            assertThat(impact.failed()).isZero();
        }
    }

    private static Impact withOutage(long from, long to, boolean ok) {
        return new Impact(List.of(puts(0, 0, true), puts(from, to, ok)), 0, STEPS * STEP);
    }

    /** Puts end at once, or at the end of the outage. */
    private static List<Outcome> puts(long from, long to, boolean ok) {
        return LongStream.range(-20, STEPS + 20)
                .mapToObj(step -> from <= step && step < to
                        ? new Outcome(step * STEP, to * STEP, ok)
                        : new Outcome(step * STEP, step * STEP, true))
                .toList();
    }
}
