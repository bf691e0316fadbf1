// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Applications with the production client, against a cluster with faults. */
@Tag("full")
final class ClientSimTest {
    private static final int SEEDS = 24;

    @Test
    void recoversAndReleasesEverything() {
        var missing = new TreeSet<>(List.of(
                "half-open connections",
                "silent endpoints",
                "blocked listeners",
                "listeners that throw",
                "abandoned locks",
                "lost leases",
                "shares of the kind read",
                "shares of the kind write",
                "shares of the kind permit",
                "revisions that a cache has reached",
                "restores",
                "watches that end with COMPACTED",
                "watches that end with HISTORY_CHANGED"));
        for (long seed = 1; seed <= SEEDS; seed++) {
            var report = Run.of(Scenario.ofClient(seed), Sabotage.NONE, false);
            assertThat(report.violations())
                    .as("replay: itests/simulator/simulate --client --seed " + seed)
                    .isEmpty();
            missing.removeAll(report.counts().keySet());
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void sameSeedIsTheSameRun() {
        var scenario = Scenario.ofClient(1).with(Scenario.DISASTER, Scenario.Disaster.RESTORE);
        assertThat(Run.of(scenario, Sabotage.NONE, false).traceHash())
                .isEqualTo(Run.of(scenario, Sabotage.NONE, true).traceHash());
    }

    /** The checks can fail. */
    @ParameterizedTest
    @CsvSource({"WATCH_LOSES_EVENTS_AT_COMPACTION, watch recovery", "LEASE_REVOKED_EARLY, lock election recovery"})
    void noticesAFaultyServer(Mutant mutant, String checkers) {
        var first = LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> Scenario.ofClient(seed)
                        .with(Scenario.FAULTS, List.of())
                        .with(Scenario.DISASTER, Scenario.Disaster.NONE))
                .flatMap(scenario -> Run.of(scenario, mutant, false).violations().stream())
                .findFirst();
        assertThat(first.orElseThrow().checker()).isIn(List.of(checkers.split(" ", -1)));
    }
}
