// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the simulation detects every mutant. */
@Tag("full")
@Tag("gate")
final class MutantTest {
    /**
     * A change of the product changes the runs of all seeds. The mixture of a mutant finds it with at least every third
     * seed, so it is not missed by chance.
     */
    private static final int SEEDS_MAX = 40;

    @ParameterizedTest
    @EnumSource
    void mistakesAreNoticed(Mutant mutant) {
        var noticed = LongStream.rangeClosed(1, SEEDS_MAX)
                .mapToObj(seed -> Run.of(mutant.scenario(seed), mutant, false))
                .filter(report -> !report.isClean())
                .findFirst();
        assertThat(noticed).as(mutant + " is noticed").isPresent();
        assertThat(noticed.get().violations().get(0).checker())
                .as(
                        "a check notices it, and not an exception of the mutant itself: %s",
                        noticed.get().violations())
                .isNotEqualTo("simulator");
        assertThat(Run.of(noticed.get().scenario(), Sabotage.NONE, false).violations())
                .as("the same run without " + mutant)
                .isEmpty();
    }
}
