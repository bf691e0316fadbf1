// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
        "2026-10-25 02:30 CEST, 2026-10-25T00:30:00Z",
        "2026-10-25 02:30 CET, 2026-10-25T01:30:00Z",
        "1d, 2026-02-28T12:00:00Z",
        "2d3h, 2026-02-27T09:00:00Z",
        "1w, 2026-02-22T12:00:00Z",
        "1h 5min ago, 2026-03-01T10:55:00Z",
        "1 week 2 days ago, 2026-02-20T12:00:00Z",
        "2 hours 1 minute 30 seconds ago, 2026-03-01T09:58:30Z",
        "1.5s500ms, 2026-03-01T11:59:58Z",
        "@1772366400.25, 2026-03-01T12:00:00.250Z",
        "10m, 2026-03-01T11:50:00Z",
        "-1h30m, 2026-03-01T10:30:00Z",
        "90s ago, 2026-03-01T11:58:30Z"
    })
    void readsTimesAndDurations(String text, String expected) {
        assertThat(TimeArguments.parse(text, NOW, BERLIN)).isEqualTo(Instant.parse(expected));
    }

    /** The forms of date with its options and English locales, Git, systemd, Go, PostgreSQL, HTTP and object names. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "uuuu-MM-dd'T'HH:mm:ssxx",
                "uuuu-MM-dd'T'HH:mm:ss,SSSSSSSSSxxx",
                "uuuu-MM-dd'T'HH:mm:ss.SSSSSSXX",
                "uuuu-MM-dd HH:mm:ssxxx",
                "uuuu-MM-dd HH:mm:ss xx",
                "uuuu-MM-dd HH:mm:ss.SSSx",
                "uuuu-MM-dd HH:mm:ss.SSS xx z",
                "uuuu-MM-dd HH:mm:ss z",
                "EEE uuuu-MM-dd HH:mm:ss z",
                "EEE MMM ppd HH:mm:ss z uuuu",
                "EEE MMM ppd hh:mm:ss a z uuuu",
                "EEE dd MMM uuuu hh:mm:ss a z",
                "EEE ppd MMM HH:mm:ss z uuuu",
                "EEE MMM d HH:mm:ss uuuu xx",
                "EEE, dd MMM uuuu HH:mm:ss xx",
                "EEE, dd MMM uuuu HH:mm:ss z",
                "uuuu-MM-dd HH:mm:ss.SSS xx z 'm=+0.001'",
                "uuuu-MM-dd HH:mm:ss xx x",
                "uuuu-MM-dd'T'HH:mm:ssXXX'['VV']'",
                "uuuu/MM/dd HH:mm:ss z",
                "uuuuMMdd'T'HHmmss.SSSXX"
            })
    @Tag("full")
    void readsWhatToolsPrintUnlessTheZoneIsAForeignAbbreviation(String pattern) {
        var format = DateTimeFormatter.ofPattern(pattern, Locale.US);
        for (var zone : List.of("UTC", "GMT", "Europe/Berlin", "America/Chicago", "Asia/Kolkata")) {
            for (int i = 0; i < 48; i++) {
                var time = NOW.plusSeconds(i * (193 * 3600L + 61)).plusMillis(pattern.contains("S") ? i : 0);
                var text = format.format(time.atZone(ZoneId.of(zone)));

                if (zone.contains("/") && !zone.equals(BERLIN.getId()) && !pattern.matches(".*[xX].*")) {
                    assertAmbiguous(text);
                } else {
                    assertThat(TimeArguments.parse(text, NOW, BERLIN)).as(text).isEqualTo(time);
                }
            }
        }
    }

    @Test
    void neverGuessesAnOffset() {
        assertAmbiguous("2026-10-25 02:30");
        assertAmbiguous("2026-03-29 02:30");
        assertAmbiguous("2026-07-01 10:00 CET");
        for (var zone : List.of("America/Chicago", "Asia/Shanghai", "Asia/Kolkata", "America/Los_Angeles")) {
            var text =
                    DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm z", Locale.US).format(NOW.atZone(ZoneId.of(zone)));
            assertThatThrownBy(() -> TimeArguments.parse(text, NOW, ZoneId.of(zone)))
                    .hasMessageContaining("is ambiguous");
        }
        assertAmbiguous("2026-03-01 10:00 +0100 UTC");
        assertThatThrownBy(() -> TimeArguments.parse("2026-03-01 10:00", NOW, null))
                .hasMessageContaining("is ambiguous");
    }

    private static void assertAmbiguous(String text) {
        assertThatThrownBy(() -> TimeArguments.parse(text, NOW, BERLIN), "%s", text)
                .hasMessageContaining("is ambiguous");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "17",
                "1M",
                "1 month ago",
                "1 5m",
                "999999w",
                "@1772366400000",
                "01/03/2026 10:00",
                "Mar 01 10:00:00",
                "Mon 2026-03-01 10:00 UTC",
                "2026-02-30 10:00",
                "2026-03-01 13:00 AM",
                "2026-03-01 10:00 UTC+3",
                "2026-03-01 10:00 0100",
                "2026-03-01T10:00[Asia/Tokyo]",
                "+10m",
                "--10m",
                "yesterday",
                "2026-03-01",
                "2026-13-01T10:00:00Z"
            })
    void refusesAllElse(String text) {
        assertThatThrownBy(() -> TimeArguments.parse(text, NOW, BERLIN))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("neither a time");
    }
}
