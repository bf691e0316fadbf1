// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the points in time that users enter. */
public final class TimeArguments {
    private static final Pattern TIME = Pattern.compile("(?<date>.{5,16}?)[T ]"
            + "(?<clock>(?:\\d\\d:\\d\\d:\\d\\d|\\d{6})(?:[.,](?<fraction>\\d{1,9}))?|\\d\\d:\\d\\d)(?<half> [AP]M|)"
            + "(?<year> \\d{4}|) ?(?<offset>[+-]\\d\\d(?::?\\d\\d)?|) ?(?<name>Z|[A-Z]{3,5}|)(?<lateYear> \\d{4}|)");
    private static final DateTimeFormatter DATE =
            strict("[EEE[,] ][uuuu-MM-dd][uuuu/MM/dd][uuuuMMdd][MMM d uuuu][d MMM uuuu]");
    private static final DateTimeFormatter CLOCK = strict("[hh:mm[:ss] a][HH:mm[:ss]][HHmmss]");
    private static final Pattern DAYS = Pattern.compile("(?<![\\d.])(\\d{1,6})([dw])");

    /** What Go and Java print after an offset: a numeric zone name, the monotonic clock, or a zone ID. */
    private static final Pattern SUFFIX =
            Pattern.compile("((?<= [+-]\\d{4}) [+-]\\d{2,4}|(?<=[+-]\\d\\d:\\d\\d|Z)\\[[\\w/+-]+])?( m=[+-][\\d.]+)?$");

    private TimeArguments() {}

    /**
     * Reads a time as ISO 8601, RFC 5322, {@code date}, Git, systemd, Go or PostgreSQL write it, or {@code @} and Unix
     * seconds. Or reads how long ago it was: {@code 36h}, {@code -1d12h} and {@code 1 day 12h ago} are the same.
     *
     * @param zone the time zone to use if the text has none; {@code null} if it is unknown
     * @throws IllegalArgumentException if the text is neither, or does not identify one point in time
     */
    public static Instant parse(String text, Instant now, @Nullable ZoneId zone) {
        var plain = text.strip().replaceAll(" +", " ");
        var time = TIME.matcher(SUFFIX.matcher(plain).replaceFirst("").toUpperCase(Locale.ROOT));
        try {
            if (plain.matches("@\\d{1,10}(\\.\\d{1,9})?")) {
                return Instant.EPOCH.plus(Duration.parse("PT" + plain.substring(1) + "S"));
            }
            if (!time.matches()) {
                return now.minus(ago(plain));
            }
            var local = LocalDate.parse(time.group("date") + time.group("year") + time.group("lateYear"), DATE)
                    .atTime(LocalTime.parse(time.group("clock").replaceFirst("[.,].*", "") + time.group("half"), CLOCK))
                    .plus(Duration.parse("PT0." + Objects.toString(time.group("fraction"), "0") + "S"));
            var offsets = offsets(local, time.group("offset"), time.group("name"), zone);
            if (offsets.size() == 1) {
                return local.toInstant(offsets.get(0));
            }
        } catch (DateTimeException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is neither a time, such as 2026-03-01T14:05:00Z or @1772373900,"
                            + " nor a duration, such as 10m",
                    e);
        }
        throw new IllegalArgumentException(
                "the UTC offset of \"" + text + "\" is ambiguous; specify it as a number, such as +01:00");
    }

    /**
     * Only the abbreviations of the given zone count, unless the tz database gives them several offsets. Daylight
     * saving time repeats and skips local times.
     */
    private static List<ZoneOffset> offsets(LocalDateTime local, String offset, String name, @Nullable ZoneId zone) {
        if (name.matches("Z|UTC|GMT")) {
            return offset.matches("[-+:0]*") ? List.of(ZoneOffset.UTC) : List.of();
        }
        if (!offset.isEmpty()) {
            return List.of(ZoneOffset.of(offset));
        }
        if (zone == null || name.matches("CST|CDT|IST|PST")) {
            return List.of();
        }
        return zone.getRules().getValidOffsets(local).stream()
                .filter(each -> name.isEmpty()
                        || name.equals(strict("z").format(local.toInstant(each).atZone(zone))))
                .toList();
    }

    private static DateTimeFormatter strict(String pattern) {
        var format = new DateTimeFormatterBuilder().parseCaseInsensitive().appendPattern(pattern);
        return format.toFormatter(Locale.US).withResolverStyle(ResolverStyle.STRICT);
    }

    private static Duration ago(String text) {
        var duration = text.replaceAll("^-| ago$|(?<=\\d) (?=[a-z])|(?<=[a-z]) (?=\\d)", "")
                .replaceAll("(?<=\\d)(?=(.))(?:sec|second|min|minute|hour|day|week)s?(?![a-z])", "$1");
        if (duration.startsWith("+") || duration.startsWith("-")) {
            throw new IllegalArgumentException("the duration is negative");
        }
        return GoDuration.parse(DAYS.matcher(duration)
                .replaceAll(
                        part -> (Long.parseLong(part.group(1)) * (part.group(2).equals("d") ? 24 : 168)) + "h"));
    }
}
