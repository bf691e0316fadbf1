// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations in Go's notation: {@code 1h30m0s}, {@code 100ms}, {@code 1.5µs}. */
public final class GoDuration {
    private static final Map<String, Long> UNITS = Map.of(
            "ns", 1L,
            "us", 1_000L,
            "µs", 1_000L,
            "μs", 1_000L,
            "ms", 1_000_000L,
            "s", 1_000_000_000L,
            "m", 60_000_000_000L,
            "h", 3_600_000_000_000L);

    /**
     * Digits before the point, digits after it, unit. Any of them may be empty, so a part is found at every place of a
     * text.
     */
    private static final Pattern PART = Pattern.compile("([0-9]*)\\.?([0-9]*)([^0-9.]*)");

    private GoDuration() {}

    /**
     * Reads a duration as Go's {@code time.ParseDuration} does: an optional sign, then decimal numbers, each with its
     * unit. Only {@code 0} may stand without one.
     *
     * @return a duration whose nanoseconds fit into a {@code long}
     * @throws IllegalArgumentException if Go does not accept the text; the message is the one of Go
     */
    public static Duration parse(String text) {
        boolean negative = text.startsWith("-");
        String parts = negative || text.startsWith("+") ? text.substring(1) : text;
        if (parts.equals("0")) {
            return Duration.ZERO;
        }
        try {
            long sum = negatedSum(parts, text);
            return Duration.ofNanos(negative ? sum : Math.negateExact(sum));
        } catch (ArithmeticException | NumberFormatException e) {
            throw new IllegalArgumentException("time: invalid duration " + quote(text), e);
        }
    }

    /** Adds up below zero, because the range of a {@code long} is larger there by one. */
    private static long negatedSum(String parts, String text) {
        long sum = 0;
        Matcher part = PART.matcher(parts);
        for (int at = 0; at == 0 || at < parts.length(); at = part.end()) {
            part.region(at, parts.length()).lookingAt();
            String fraction = part.group(2);
            // no digits at all leave a lone minus, which is rejected
            long whole = Long.parseLong("-" + (fraction.isEmpty() ? "" : "0") + part.group(1));
            long unit = unit(part.group(3), text);
            long nanos = Math.subtractExact(Math.multiplyExact(whole, unit), fraction(fraction, unit));
            sum = Math.addExact(sum, nanos);
        }
        return sum;
    }

    private static long unit(String unit, String text) {
        if (unit.isEmpty()) {
            throw new IllegalArgumentException("time: missing unit in duration " + quote(text));
        }
        Long nanos = UNITS.get(unit);
        if (nanos == null) {
            throw new IllegalArgumentException("time: unknown unit " + quote(unit) + " in duration " + quote(text));
        }
        return nanos;
    }

    /**
     * Calculates in floating point and drops surplus digits, because Go does: {@code 0.1666666666666666666m} is 10
     * seconds, to the nanosecond.
     */
    private static long fraction(String digits, long unit) {
        long value = 0;
        double scale = 1;
        for (int i = 0; i < digits.length() && value < Long.MAX_VALUE / 10; i++) {
            value = value * 10 + (digits.charAt(i) - '0');
            scale *= 10;
        }
        return (long) (value * (unit / scale));
    }

    /** Quotes as Go's package {@code time} does: everything but printable ASCII as the numbers of its bytes. */
    private static String quote(String text) {
        var quoted = new StringBuilder("\"");
        for (byte next : text.getBytes(StandardCharsets.UTF_8)) {
            if (next < ' ') {
                quoted.append("\\x").append(HexFormat.of().toHexDigits(next));
            } else {
                quoted.append(next == '"' || next == '\\' ? "\\" : "").append((char) next);
            }
        }
        return quoted.append('"').toString();
    }

    /** Writes a duration as Go's {@code Duration.String} does, for example {@code 1m30s}. */
    public static String format(Duration duration) {
        if (duration.isNegative()) {
            return "-" + format(Duration.ZERO.minus(duration));
        }
        long seconds = duration.getSeconds();
        int nanos = duration.getNano();
        if (seconds == 0 && nanos > 0) {
            return nanos < 1_000
                    ? nanos + "ns"
                    : nanos < 1_000_000 ? decimal(nanos, 3) + "µs" : decimal(nanos, 6) + "ms";
        }
        long minutes = seconds / 60;
        String large = minutes == 0 ? "" : minutes < 60 ? minutes + "m" : minutes / 60 + "h" + minutes % 60 + "m";
        return large + decimal(seconds % 60 * 1_000_000_000 + nanos, 9) + "s";
    }

    /**
     * Writes a number with a point before its last digits, without trailing zeros. BigDecimal could do this, but its
     * initialization computes large tables, which would be a twentieth of the work until a member is ready.
     */
    private static String decimal(long value, int scale) {
        var text = new StringBuilder().append(value);
        while (text.length() <= scale) {
            text.insert(0, '0');
        }
        text.insert(text.length() - scale, '.');
        int end = text.length();
        while (text.charAt(end - 1) == '0') {
            end--;
        }
        return text.substring(0, text.charAt(end - 1) == '.' ? end - 1 : end);
    }
}
