// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.flags;

import java.util.List;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.text.GoDuration;
import org.kvorum.text.GoInteger;

/** Parses the values of flags. */
public final class FlagValue {

    private FlagValue() {}

    /** Returns the value: Boolean, String, Long, Duration or a list of String. */
    public static Object read(Flag flag, String text) {
        try {
            return read(flag.kind(), text);
        } catch (IllegalArgumentException invalid) {
            throw CommandFailure.badArguments(
                    "--" + flag.name() + " must be " + flag.kind().description() + ", not " + GoQuote.quote(text));
        }
    }

    private static Object read(Kind kind, String text) {
        return switch (kind) {
            case SWITCH -> truth(text);
            case TEXT -> text;
            case NUMBER -> GoInteger.signed(text);
            case COUNT -> GoInteger.unsigned(text, Long.SIZE);
            case DURATION -> GoDuration.parse(text);
            case LIST -> text.isEmpty() ? List.of() : List.of(text.split(",", -1));
        };
    }

    private static boolean truth(String text) {
        return switch (text) {
            case "1", "t", "T", "true", "TRUE", "True" -> true;
            case "0", "f", "F", "false", "FALSE", "False" -> false;
            default -> throw new IllegalArgumentException("neither true nor false");
        };
    }
}
