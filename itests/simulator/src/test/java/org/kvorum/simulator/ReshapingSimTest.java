// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whichever of its requests succeed, the simulated operator ends with a cluster that works. */
@Tag("full")
final class ReshapingSimTest {
    @Test
    void overlappingRemovalsLeaveACluster() {
        var mixture = Mixture.faults(
                        Fault.RESIZE,
                        Fault.RESIZE,
                        Fault.RESIZE,
                        Fault.MEMBERSHIP,
                        Fault.MEMBERSHIP,
                        Fault.POWER,
                        Fault.DELAY,
                        Fault.PARTITION,
                        Fault.STALLED_LOOP,
                        Fault.FULL_DISK,
                        Fault.WRONG_FILE,
                        Fault.KILL)
                .and(Scenario.STRICT_RECONFIG, false)
                .and(Scenario.CALM, Duration.ofMillis(300))
                .and(Scenario.FAULTY, Duration.ofSeconds(8))
                .and(Scenario.CLIENTS, 1)
                .and(Scenario.THINK, Duration.ofSeconds(1))
                .and(Scenario.PROBE_INTERVAL, Duration.ofSeconds(1));
        var failures = new ArrayList<String>();
        for (long seed = 1; seed <= Long.getLong("kvorum.seeds", 60); seed++) {
            var scenario = mixture.of(seed).with(Scenario.MEMBERS, 2 + (int) (seed % 3));
            for (var violation : Run.of(scenario, Sabotage.NONE, false).violations()) {
                failures.add("seed " + seed + ": " + violation);
            }
        }
        assertThat(failures).isEmpty();
    }
}
