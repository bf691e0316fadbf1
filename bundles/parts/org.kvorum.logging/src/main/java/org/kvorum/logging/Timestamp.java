// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.time.LocalDateTime;
import java.time.ZoneOffset;

/** Formats times as {@code 2026-01-31T23:59:59.123456Z}. The JDK's formatters would slow down the start. */
final class Timestamp {
    private static final long MICROS_A_SECOND = 1_000_000L;

    private Timestamp() {}

    static void append(StringBuilder text, long epochMicros) {
        var time = LocalDateTime.ofEpochSecond(Math.floorDiv(epochMicros, MICROS_A_SECOND), 0, ZoneOffset.UTC);
        padded(text.append(time.toLocalDate()).append('T'), time.getHour(), 2);
        padded(text.append(':'), time.getMinute(), 2);
        padded(text.append(':'), time.getSecond(), 2);
        padded(text.append('.'), Math.floorMod(epochMicros, MICROS_A_SECOND), 6);
        text.append('Z');
    }

    private static void padded(StringBuilder text, long number, int digits) {
        var plain = Long.toString(number);
        text.append("0".repeat(digits - plain.length())).append(plain);
    }
}
