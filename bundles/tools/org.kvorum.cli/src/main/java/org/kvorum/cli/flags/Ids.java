// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.flags;

import java.util.OptionalLong;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.text.GoQuote;

/** Reads IDs from arguments and flags: hexadecimal numbers. */
public final class Ids {
    private Ids() {}

    /** Reads a lease ID from an argument. */
    public static long lease(String text) {
        return lease(text, "lease ID arg");
    }

    /** Reads a lease ID. The error calls it {@code what}, as that of etcdctl does. */
    public static long lease(String text, String what) {
        try {
            return Long.parseLong(text, 16);
        } catch (IllegalArgumentException wrong) {
            throw CommandFailure.badArguments(refusal(what, "ParseInt", text, "[+-]?"));
        }
    }

    /** Returns etcdctl's error for a text that is not a member ID. */
    public static String memberRefusal(String text) {
        return refusal("member ID arg", "ParseUint", text, "");
    }

    private static String refusal(String what, String function, String text, String signPattern) {
        var reason = text.matches(signPattern + "\\p{XDigit}+") ? "value out of range" : "invalid syntax";
        return "bad " + what + " (strconv." + function + ": parsing " + GoQuote.quote(text) + ": " + reason
                + "), expecting ID in Hex";
    }

    /** Returns the member ID; empty if the text is not one. */
    public static OptionalLong member(String text) {
        try {
            return text.startsWith("+") ? OptionalLong.empty() : OptionalLong.of(Long.parseUnsignedLong(text, 16));
        } catch (IllegalArgumentException wrong) {
            return OptionalLong.empty();
        }
    }
}
