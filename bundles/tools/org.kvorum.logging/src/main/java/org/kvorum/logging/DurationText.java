// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.time.Duration;

/** Formats durations as in etcd's log: {@code 891.519µs}, {@code 1m30s}. */
final class DurationText {
    private DurationText() {}

    static String of(Duration duration) {
        if (duration.isNegative()) {
            return "-" + of(Duration.ZERO.minus(duration));
        }
        int nanos = duration.toNanosPart();
        if (duration.toSeconds() == 0 && nanos > 0) {
            return nanos < 1_000
                    ? nanos + "ns"
                    : nanos < 1_000_000 ? decimal(nanos, 3) + "µs" : decimal(nanos, 6) + "ms";
        }
        long hours = duration.toHours();
        int minutes = duration.toMinutesPart();
        var large = hours > 0 ? hours + "h" + minutes + "m" : minutes > 0 ? minutes + "m" : "";
        return large + decimal(duration.toSecondsPart() * 1_000_000_000L + nanos, 9) + "s";
    }

    /**
     * Writes a number with a point before its last digits, without trailing zeros. Does not use BigDecimal, whose
     * initialization would delay a start.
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
