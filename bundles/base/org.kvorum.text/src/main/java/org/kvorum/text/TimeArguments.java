// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Pattern;

/** Parses points in time in command-line arguments. */
public final class TimeArguments {
    private static final Pattern DATE = Pattern.compile("[0-9]{4}-[0-9]{2}-[0-9]{2}");
    private static final Pattern ZONE = Pattern.compile("(Z|[+-][0-9]{2}:[0-9]{2})$");

    private TimeArguments() {}

    /**
     * Reads an RFC 3339 time, in which the seconds and the zone may be missing and a space may replace the {@code T}.
     * Or reads how long ago it was, in the notation of {@link GoDuration}: {@code 10m}, {@code -10m} and {@code 10m
     * ago} are the same.
     *
     * @param zone the time zone to use if the text has none
     * @throws IllegalArgumentException if the text is neither; the message shows both forms
     */
    public static Instant parse(String text, Instant now, ZoneId zone) {
        try {
            if (!DATE.matcher(text).lookingAt()) {
                return now.minus(ago(text));
            }
            var time = text.replace(' ', 'T').toUpperCase(Locale.ROOT);
            return ZONE.matcher(time).find()
                    ? OffsetDateTime.parse(time).toInstant()
                    : LocalDateTime.parse(time).atZone(zone).toInstant();
        } catch (DateTimeParseException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is neither a time, such as 2026-03-01T14:05:00Z, nor a duration, such as 10m", e);
        }
    }

    private static Duration ago(String text) {
        var duration = text.replaceFirst("^-", "").replaceFirst(" ago$", "");
        if (duration.startsWith("+") || duration.startsWith("-")) {
            throw new IllegalArgumentException("the duration is negative");
        }
        return GoDuration.parse(duration);
    }
}
