// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import static org.kvorum.bytes.wire.WireReader.findAll;
import static org.kvorum.bytes.wire.WireReader.findNumber;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;

/**
 * When the revisions were written, as far as one member knows: the response of {@link ApiMethod#REVISION_TIMES}. A time
 * is that at which the member has applied the revision, by its own clock. If it has applied it late, or has thinned its
 * table, the time is an interval.
 *
 * @param spans sorted by revision; each begins directly after the one before. After a jump of the clock, their times
 *     overlap
 * @param gaps the times about which the spans say nothing
 */
public record RevisionTimes(List<Span> spans, List<Gap> gaps) {
    /** The table of a server that keeps none. */
    public static final RevisionTimes NONE = new RevisionTimes(List.of(), List.of());

    private static final int USUAL_SPAN_BYTES = 24;

    /** Copies the lists. */
    public RevisionTimes {
        spans = List.copyOf(spans);
        gaps = List.copyOf(gaps);
    }

    /**
     * An interval of which the data directory has no record, such as the time before a start. The cluster may have run
     * on other disks meanwhile, with writes that were then rolled back. Times are in microseconds since the epoch.
     */
    public record Gap(long fromMicros, long toMicros) {}

    /** Returns whether a time is in a gap. {@link #at} then holds only if no write was rolled back. */
    public boolean isInGap(Instant time) {
        return gaps.stream()
                .anyMatch(gap ->
                        time.isAfter(Span.instant(gap.fromMicros())) && time.isBefore(Span.instant(gap.toMicros())));
    }

    /**
     * Returns whether the member has a revision that the cluster had at a time, and has not started in between. No
     * rollback can then have given that number to another write.
     */
    public boolean witnessed(long revision, Instant time) {
        return of(revision)
                .filter(span -> gaps.stream()
                        .noneMatch(gap ->
                                time.isBefore(Span.instant(gap.toMicros())) && gap.toMicros() <= span.toMicros()))
                .isPresent();
    }

    /**
     * Successive revisions, which were all written within an interval. Times are in microseconds since the epoch.
     *
     * @param lastRevision the last of them
     * @param fromMicros none was written earlier; 0 if that is not known
     * @param toMicros none was written later
     */
    public record Span(long lastRevision, long fromMicros, long toMicros) {
        /** Returns the start of the interval; empty if it is not known. */
        public Optional<Instant> from() {
            return fromMicros == 0 ? Optional.empty() : Optional.of(instant(fromMicros));
        }

        /** Returns the end of the interval. */
        public Instant to() {
            return instant(toMicros);
        }

        private static Instant instant(long micros) {
            return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
        }
    }

    /**
     * The revisions that may have been the current one at a time. They are equal if it is known exactly.
     *
     * @param certain the last revision that was certainly written by then; 0 if there is none
     * @param possible the last revision that was possibly written by then
     */
    public record Bounds(long certain, long possible) {}

    /** Returns which revision was the current one at a time. */
    public Bounds at(Instant time) {
        long certain = 0;
        long possible = 0;
        boolean before = true;
        for (var span : spans) {
            before &= !span.to().isAfter(time);
            if (before) {
                certain = span.lastRevision();
            }
            if (span.from().filter(time::isBefore).isEmpty()) {
                possible = span.lastRevision();
            }
        }
        return new Bounds(certain, possible);
    }

    /** Returns the span of a revision; empty if the revision is newer than the table. */
    public Optional<Span> of(long revision) {
        int found =
                Collections.binarySearch(spans, new Span(revision, 0, 0), Comparator.comparingLong(Span::lastRevision));
        int index = found < 0 ? -found - 1 : found;
        return index < spans.size() ? Optional.of(spans.get(index)) : Optional.empty();
    }

    /** Returns a span that ends with this revision; its times are 0 if the revision is newer than the table. */
    public Span upTo(long revision) {
        return of(revision)
                .map(span -> new Span(revision, span.fromMicros(), span.toMicros()))
                .orElse(new Span(revision, 0, 0));
    }

    /** Returns the message {@code RevisionTimesResponse} of {@code kvorum.proto}. */
    public Bytes encode() {
        var out = new WireWriter(USUAL_SPAN_BYTES * spans.size());
        for (var span : spans) {
            out.message(
                    1,
                    body -> body.varint(1, span.lastRevision())
                            .varint(2, span.fromMicros())
                            .varint(3, span.toMicros() - span.fromMicros()));
        }
        for (var gap : gaps) {
            out.message(2, body -> body.varint(1, gap.fromMicros()).varint(2, gap.toMicros()));
        }
        return out.toBytes();
    }

    /**
     * Reads the wire format.
     *
     * @throws org.kvorum.bytes.wire.WireFormatException if it is malformed
     */
    public static RevisionTimes decode(Bytes message) {
        var spans = findAll(1, message).stream().map(span -> {
            long from = findNumber(2, span);
            return new Span(findNumber(1, span), from, from + findNumber(3, span));
        });
        var gaps = findAll(2, message).stream().map(gap -> new Gap(findNumber(1, gap), findNumber(2, gap)));
        return new RevisionTimes(spans.toList(), gaps.toList());
    }
}
