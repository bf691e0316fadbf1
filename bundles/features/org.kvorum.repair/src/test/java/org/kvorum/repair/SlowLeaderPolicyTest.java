// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.extension.WriteLatency;

final class SlowLeaderPolicyTest {
    @ParameterizedTest
    @CsvSource({
        // slow for, the others in the first round, the others since then, successor
        "2000, 5; 2, 5; 2, 3",
        "1900, 5; 2, 5; 2, 0",
        "9000, 300; 400, 300; 400, 0",
        "9000, 101; 100, 101; 100, 3",
        "9000, 5; 300, 5; 2, 2",
        "9000, 5; down, 5; 2, 2",
        "9000, 5; 2, 5; 2 resting, 2",
        "9000, 5; 2, 5; 2 behind, 2",
        "9000, 5; 2, 5; 2 STALLED, 2",
        "9000, etcd; 2 learner, etcd; 2 learner, 0"
    })
    void theSuccessorIsReallyFaster(long slowFor, String first, String later, long successor) {
        var rounds = new ArrayList<>(List.of(MaintenanceRows.situation("self leader;" + first)));
        rounds.addAll(
                Collections.nCopies(SlowLeaderPolicy.ROUNDS - 1, MaintenanceRows.situation("self leader;" + later)));
        var latency = new WriteLatency(Duration.ofMillis(400), Duration.ofMillis(slowFor), "");
        assertThat(SlowLeaderPolicy.successor(latency, rounds).orElse(0L)).isEqualTo(successor);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 30", "30, 40, 60", "30, 120, 30", "960, 1000, 1920", "1920, 2000, 1920"})
    void theRestGrowsWhileHandOversRepeat(long last, long since, long expected) {
        assertThat(SlowLeaderPolicy.cooldown(Duration.ofSeconds(last), Duration.ofSeconds(since)))
                .hasSeconds(expected);
    }
}
