// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.member.RevisionTimes.Bounds;
import org.kvorum.api.member.RevisionTimes.Span;

final class RevisionTimesTest {
    /** Revisions up to 5 are of unknown age, 6 and 7 are exact, 8 to 20 are thinned, and then the clock goes back. */
    private static final RevisionTimes TIMES = new RevisionTimes(
            List.of(
                    new Span(5, 0, 100),
                    new Span(6, 200, 200),
                    new Span(7, 201, 201),
                    new Span(20, 300, 400),
                    new Span(21, 500, 600),
                    new Span(22, 550, 550)),
            List.of(new RevisionTimes.Gap(410, 420)));

    @ParameterizedTest
    @CsvSource({
        "99, 0, 5",
        "100, 5, 5",
        "199, 5, 5",
        "200, 6, 6",
        "201, 7, 7",
        "299, 7, 7",
        "300, 7, 20",
        "400, 20, 20",
        "549, 20, 21",
        "599, 20, 22",
        "600, 22, 22"
    })
    void aTimeHasARevisionOrBounds(long micros, long certain, long possible) {
        assertThat(TIMES.at(Instant.EPOCH.plusNanos(micros * 1000))).isEqualTo(new Bounds(certain, possible));
    }

    @ParameterizedTest
    @CsvSource({"1, 5", "5, 5", "6, 6", "8, 20", "22, 22", "23,"})
    void aRevisionHasItsSpan(long revision, Long last) {
        assertThat(TIMES.of(revision).map(Span::lastRevision)).isEqualTo(Optional.ofNullable(last));
    }

    @Test
    void aTableSurvivesTheWire() {
        assertThat(RevisionTimes.decode(TIMES.encode())).isEqualTo(TIMES);
        assertThat(RevisionTimes.decode(RevisionTimes.NONE.encode())).isEqualTo(RevisionTimes.NONE);
    }
}
