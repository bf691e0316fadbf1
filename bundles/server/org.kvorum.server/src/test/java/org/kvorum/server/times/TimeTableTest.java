// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.times;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.api.member.RevisionTimes.Bounds;
import org.kvorum.api.member.RevisionTimes.Span;

final class TimeTableTest {
    private static final long SECOND = 1_000_000;
    private static final long HOUR = 3600 * SECOND;
    private static final long START = 1_800_000_000 * SECOND;

    private final TimeTable table = new TimeTable();

    private Bounds at(long micros) {
        return table.times().at(Instant.EPOCH.plus(micros, ChronoUnit.MICROS));
    }

    @Test
    void aThinnedTableIsBoundedTrueAndPreciseForItsAge() {
        var random = new Random(1);
        var written = new long[1_000_000];
        long now = START;
        for (int revision = 1; revision < written.length; revision++) {
            // A year in all; the last writes are only microseconds apart.
            now += 1 + random.nextLong(1 + (written.length - revision) * 120L);
            written[revision] = now;
            table.add(revision, now);
        }

        var times = table.times();
        assertThat(times.spans()).hasSizeLessThanOrEqualTo(TimeTable.SPANS_MAX);
        int first = 1;
        for (var span : times.spans()) {
            int last = (int) span.lastRevision();
            assertThat(span).isEqualTo(new Span(last, written[first], written[last]));
            assertThat(span.toMicros() - span.fromMicros()).isLessThanOrEqualTo((now - span.toMicros()) / 100);
            first = last + 1;
        }
        assertThat(first).isEqualTo(written.length);
    }

    @Test
    void aPauseOfTheWritesStaysExact() {
        long revision = 0;
        for (long now = START; now < START + 600 * SECOND; now += 1000) {
            if (now < START + 10 * SECOND || START + 20 * SECOND < now) {
                table.add(++revision, now);
            }
        }

        assertThat(at(START + 15 * SECOND)).isEqualTo(new Bounds(10_000, 10_000));
    }

    @Test
    void aClockThatStandsStillDoesNotFillTheTable() {
        for (int revision = 1; revision <= 2 * TimeTable.SPANS_MAX; revision++) {
            table.add(revision, START);
        }

        assertThat(table.times().spans()).hasSizeLessThanOrEqualTo(TimeTable.SPANS_MAX);
    }

    @Test
    void lateRevisionsMayHaveBeenWrittenAtAnyTimeSinceTheEarlierOnes() {
        table.addLate(5, START);
        table.add(6, START + SECOND);
        table.addLate(9, START + HOUR);

        assertThat(at(START - HOUR)).isEqualTo(new Bounds(0, 5));
        assertThat(at(START + 2 * SECOND)).isEqualTo(new Bounds(6, 9));
        assertThat(at(START + HOUR)).isEqualTo(new Bounds(9, 9));
    }

    @Test
    void afterAJumpATimeHoldsByBothClocks() {
        table.add(1, START);
        table.clockJumped(60 * SECOND, START + 61 * SECOND);
        assertThat(table.times().spans()).containsExactly(new Span(1, START, START + 60 * SECOND));

        table.clockJumped(-100 * SECOND, START - 39 * SECOND);
        table.add(2, START - 38 * SECOND);

        assertThat(at(START - 50 * SECOND)).isEqualTo(new Bounds(0, 1));
        assertThat(at(START)).isEqualTo(new Bounds(0, 2));
        assertThat(at(START + 60 * SECOND)).isEqualTo(new Bounds(2, 2));
    }

    @Test
    void aFileFromTheFarFutureSpoilsOnlyAnHour() {
        table.load(new RevisionTimes(List.of(new Span(1, START + 9000 * HOUR, START + 9000 * HOUR)), List.of()), START);
        table.add(2, START + SECOND);

        assertThat(at(START + 2 * SECOND)).isEqualTo(new Bounds(0, 2));
        assertThat(at(START + HOUR)).isEqualTo(new Bounds(2, 2));
    }

    @ParameterizedTest
    @CsvSource({"10, 9, 3", "9, 9, 3", "7, 7, 3", "6, 6, 2", "1, 1, 1"})
    void lostRevisionsAreForgotten(long current, long last, int spans) {
        List.of(3, 6, 9).forEach(revision -> table.add(revision, START + revision));

        table.forgetAfter(current, START);

        assertThat(table.revision()).isEqualTo(last);
        assertThat(table.times().spans()).hasSize(spans);
    }
}
