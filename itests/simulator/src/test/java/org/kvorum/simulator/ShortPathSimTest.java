// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A single writer's put is applied by the thread that has learned of its commit. */
final class ShortPathSimTest {
    @ParameterizedTest
    @CsvSource({"1, WAL", "3, Raft"})
    void losesNothingThroughFaults(int members, String loop) {
        var faults = Mixture.faults(Fault.BLACKOUT, Fault.POWER_AT_SYNC, Fault.STALLED_LOOP, Fault.STALLED_DISK);

        assertThat(runs(faults.and(Scenario.MEMBERS, members), Sabotage.NONE).limit(4))
                .allSatisfy(report -> {
                    assertThat(report.violations()).isEmpty();
                    assertThat(report.counts()).containsKey("puts applied by the " + loop + " loop");
                });
    }

    @Test
    void aMissingFsyncIsNoticed() {
        var blackouts = Mixture.faults(Fault.BLACKOUT)
                .and(Scenario.MEMBERS, 1)
                .and(Scenario.BATCH_INTERVAL, Duration.ofSeconds(2));

        assertThat(runs(blackouts, Mutant.UNSYNCED_TAIL_ACKNOWLEDGED)
                        .flatMap(report -> report.violations().stream())
                        .findFirst())
                .hasValueSatisfying(violation -> assertThat(violation.checker()).isNotEqualTo("simulator"));
    }

    private static Stream<Report> runs(Mixture faults, Sabotage sabotage) {
        var mixture = faults.and(Scenario.CLIENTS, 1).and(Scenario.SYNC_TIME, Duration.ofNanos(100_000));
        return LongStream.rangeClosed(1, 40).mapToObj(seed -> Run.of(mixture.of(seed), sabotage, false));
    }
}
