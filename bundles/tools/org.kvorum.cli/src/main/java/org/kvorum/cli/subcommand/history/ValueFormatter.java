// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.cli.text.Hex;
import org.kvorum.cli.text.Utf8;
import org.kvorum.cli.text.ValueDifference;
import org.kvorum.proto.mvccpb.KeyValue;
import org.kvorum.text.HumanSize;

/** Formats keys, values and times for humans. */
final class ValueFormatter {
    private ValueFormatter() {}

    /** Returns a key as it is, or quoted if it has spaces or bytes that cannot be printed. */
    static String key(ByteString key, boolean hex) {
        if (hex) {
            return Hex.escaped(key);
        }
        var quoted = GoQuote.quote(key);
        var plain = Utf8.text(key);
        return quoted.equals('"' + plain + '"') && !plain.contains(" ") ? plain : quoted;
    }

    /** Returns the size of a value, and its lease if it has one. */
    static String facts(KeyValue pair) {
        return HumanSize.of(pair.getValue().size())
                + (pair.getLease() == 0 ? "" : ", lease " + Hex.wide(pair.getLease()));
    }

    /** Returns the facts of the one or two sides of a difference. */
    static String facts(@Nullable KeyValue before, @Nullable KeyValue after) {
        return Stream.of(before, after)
                .filter(Objects::nonNull)
                .map(ValueFormatter::facts)
                .collect(Collectors.joining(" -> "));
    }

    /** Returns the difference of two values, of which one may be missing. */
    static List<String> difference(@Nullable KeyValue before, @Nullable KeyValue after) {
        return ValueDifference.of(
                before == null ? ByteString.EMPTY : before.getValue(),
                after == null ? ByteString.EMPTY : after.getValue());
    }

    /** Returns when a revision was written: {@code at TIME}, {@code between TIME and TIME} or {@code by TIME}. */
    static String time(RevisionTimes.Span span) {
        return span.from()
                .map(from -> from.equals(span.to()) ? "at " + from : "between " + from + " and " + span.to())
                .orElse("by " + span.to());
    }

    /**
     * Returns a revision, with its time if that is known.
     *
     * @param asked the time for which it was chosen; the backup may know that bound where the table has a later one
     */
    static String revision(long revision, RevisionTimes times, Optional<Instant> asked) {
        return "revision " + revision
                + times.of(revision)
                        .map(span -> asked.filter(span.to()::isAfter)
                                .map(bound -> "by " + bound)
                                .orElseGet(() -> time(span)))
                        .map(when -> " (written " + when + ")")
                        .orElse("");
    }

    /** Returns a number of keys. */
    static String keys(long count) {
        return count + (count == 1 ? " key" : " keys");
    }
}
