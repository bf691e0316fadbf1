// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.flags;

import java.util.OptionalLong;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.text.GoQuote;

/** Reads IDs from arguments and flags: hexadecimal numbers. */
public final class Ids {
    private Ids() {}

    public static long lease(String text) {
        try {
            return Long.parseLong(text, 16);
        } catch (IllegalArgumentException wrong) {
            throw CommandFailure.badArguments("a lease ID must be a hexadecimal number, not " + GoQuote.quote(text));
        }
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
