// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.member.MemberHealth.Quality;
import org.kvorum.server.health.LinkProbes.Probe;

final class LinkProbesTest {
    private static final long TICK_NANOS = 100_000_000;

    private final LinkProbes link = new LinkProbes(TICK_NANOS);
    private final Map<Probe, Integer> inFlight = new LinkedHashMap<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private long now;

    /** Runs for 30 s with a delay in ticks for each probe, and returns the qualities. 20 ticks are the timeout. */
    private Set<Quality> run(boolean timed, ToIntFunction<Probe> delay) {
        var seen = EnumSet.noneOf(Quality.class);
        for (int i = 0; i < 300; i++) {
            now++;
            link.tick(link.link().quality() != Quality.GOOD)
                    .forEach(probe -> inFlight.put(probe, delay.applyAsInt(probe)));
            assertThat(inFlight).hasSizeLessThanOrEqualTo(3);
            new LinkedHashMap<>(inFlight).forEach((probe, ticks) -> {
                if (probe.tick() + ticks == now) {
                    inFlight.remove(probe);
                    if (ticks < 20) {
                        link.responded(probe, ticks * TICK_NANOS, timed);
                    } else {
                        link.failed(probe);
                    }
                }
            });
            seen.add(link.link().quality());
        }
        return seen;
    }

    @ParameterizedTest
    @CsvSource({
        "-1, 0, 0, true, DOWN",
        "1400, 0, 0, true, DROPS_LARGE",
        "8000, 0, 0, true, DROPS_LARGE",
        "99999, 0, 0.5, true, LOSSY",
        "99999, 0, 0.5, false, GOOD",
        "99999, 4, 0, true, GOOD"
    })
    void aLastingStateHasOneQualityAndEnds(int bytesMax, int ticks, double loss, boolean timed, Quality expected) {
        ToIntFunction<Probe> delay =
                probe -> bytesMax < probe.paddingBytes() ? 20 : ticks + (random.nextDouble() < loss ? 2 : 0);
        assertThat(run(true, probe -> 0)).containsExactly(Quality.GOOD);
        run(timed, delay);
        assertThat(run(timed, delay)).containsExactly(expected);
        run(true, probe -> 0);
        assertThat(link.link().quality()).isEqualTo(Quality.GOOD);
    }

    @Test
    void oneShortOutageIsNoFault() {
        for (int length = 1; length < 10; length++) {
            long end = now + 50 + length;
            long begin = end - length;
            assertThat(run(true, probe -> begin <= now && now < end ? (int) (end - now) : 0))
                    .noneMatch(Quality::isFaulty);
        }
    }
}
