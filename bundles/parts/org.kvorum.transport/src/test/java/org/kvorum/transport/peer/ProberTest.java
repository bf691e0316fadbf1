// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProberTest {
    @ParameterizedTest
    @CsvSource({"10, 0", "13, 0", "16, 0", "8, 2", "19, 3"})
    void aSlowRoundTripIsNoClockDrift(long theirs, long drift) {
        assertThat(Prober.drift(Instant.ofEpochSecond(10), Instant.ofEpochSecond(theirs), Instant.ofEpochSecond(16)))
                .hasSeconds(drift);
    }
}
