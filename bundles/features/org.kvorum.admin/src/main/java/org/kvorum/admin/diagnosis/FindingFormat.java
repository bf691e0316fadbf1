// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.time.Duration;

/** Numbers and reasons as parts of sentences. */
final class FindingFormat {
    private FindingFormat() {}

    /** Returns a number with a noun whose plural ends in s. */
    static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Returns a time in one unit, rounded down. */
    static String time(Duration time) {
        if (time.toDays() >= 2) {
            return count(time.toDays(), "day");
        }
        if (time.toHours() >= 2) {
            return count(time.toHours(), "hour");
        }
        if (time.toMinutes() >= 2) {
            return count(time.toMinutes(), "minute");
        }
        return time.toSeconds() >= 2 ? count(time.toSeconds(), "second") : time.toMillis() + " ms";
    }

    /** Returns a sentence that ends with a reason, if there is one. */
    static String because(String statement, String reason) {
        var text = reason.isEmpty() ? statement : statement + ": " + reason;
        return text.endsWith(".") ? text : text + ".";
    }
}
