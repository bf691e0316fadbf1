// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeArgumentsTest {
    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    @ParameterizedTest
    @CsvSource({
        "2026-03-01T10:05:07Z, 2026-03-01T10:05:07Z",
        "2026-03-01t10:05:07.250z, 2026-03-01T10:05:07.250Z",
        "2026-03-01T10:05:07-03:00, 2026-03-01T13:05:07Z",
        "2026-03-01T10:05:07, 2026-03-01T09:05:07Z",
        "2026-07-01 10:05, 2026-07-01T08:05:00Z",
        "10m, 2026-03-01T11:50:00Z",
        "-1h30m, 2026-03-01T10:30:00Z",
        "90s ago, 2026-03-01T11:58:30Z"
    })
    void readsTimesAndDurations(String text, String expected) {
        assertThat(TimeArguments.parse(text, NOW, BERLIN)).isEqualTo(Instant.parse(expected));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "17", "+10m", "--10m", "yesterday", "2026-03-01", "2026-13-01T10:00:00Z"})
    void refusesAllElse(String text) {
        assertThatThrownBy(() -> TimeArguments.parse(text, NOW, BERLIN))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("neither a time");
    }
}
