// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The parts that all names of objects share. */
final class ObjectNames {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final int INDEX_DIGITS = 20;
    private static final String ENCRYPTED = ".age";

    private ObjectNames() {}

    /** Returns an index with leading zeros, so that names sort by it. */
    static String index(long index) {
        var digits = Long.toString(index);
        return "0".repeat(INDEX_DIGITS - digits.length()) + digits;
    }

    static String time(Instant time) {
        return TIME.format(time);
    }

    static Instant time(String text) {
        // A year with a sign can overflow a time in milliseconds.
        if (text.startsWith("+") || text.startsWith("-")) {
            throw new IllegalArgumentException(text);
        }
        return TIME.parse(text, Instant::from);
    }

    static long number(String text) {
        return number(text, Long.MAX_VALUE - 1);
    }

    static long number(String text, long max) {
        long number = Long.parseLong(text);
        if (number < 0 || max < number) {
            throw new IllegalArgumentException(text);
        }
        return number;
    }

    static long hex(String text) {
        return Long.parseUnsignedLong(text, 16);
    }

    static String join(Object... fields) {
        return Stream.of(fields).map(String::valueOf).collect(Collectors.joining("_"));
    }

    static String ending(String plain, boolean encrypted) {
        return encrypted ? plain + ENCRYPTED : plain;
    }

    static boolean isEncrypted(String name) {
        return name.endsWith(ENCRYPTED);
    }

    /** Returns the optional last field of a name with its separator; nothing if it is empty. */
    static String optional(String field) {
        return field.isEmpty() ? "" : "_" + field;
    }

    /** Returns the last field of a snapshot or chunk, which only an encrypted one has. */
    static String recipients(String name, List<String> fields, int index) {
        var field = index < fields.size() ? fields.get(index) : "";
        if (field.length() != (isEncrypted(name) ? 2 * Integer.BYTES : 0)) {
            throw new IllegalArgumentException(name);
        }
        return field;
    }

    /** Reads the fields of a name, and an optional one after them; empty if it has another form. */
    static <T> Optional<T> parse(String name, String plainEnding, int fields, Function<List<String>, T> reader) {
        var ending = ending(plainEnding, isEncrypted(name));
        if (!name.endsWith(ending)) {
            return Optional.empty();
        }
        var parts = List.of(name.substring(0, name.length() - ending.length()).split("_", -1));
        try {
            return parts.size() == fields
                            || (parts.size() == fields + 1 && !parts.get(fields).isEmpty())
                    ? Optional.of(reader.apply(parts))
                    : Optional.empty();
        } catch (IllegalArgumentException | DateTimeException notOurs) {
            return Optional.empty();
        }
    }
}
