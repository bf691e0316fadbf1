// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.flags;

import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.text.GoQuote;

/** Reads IDs from arguments and flags: hexadecimal numbers. */
public final class Ids {
    private Ids() {}

    public static long lease(String text) {
        try {
            return Long.parseLong(text, 16);
        } catch (IllegalArgumentException wrong) {
            throw invalid("lease", text);
        }
    }

    public static long member(String text) {
        try {
            if (text.startsWith("+")) {
                throw invalid("member", text);
            }
            return Long.parseUnsignedLong(text, 16);
        } catch (IllegalArgumentException wrong) {
            throw invalid("member", text);
        }
    }

    private static CommandFailure invalid(String owner, String text) {
        return CommandFailure.badArguments(
                "a " + owner + " ID must be a hexadecimal number, not " + GoQuote.quote(text));
    }
}
