// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.flags;

import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.text.GoNumber;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.cli.text.GoSyntaxException;

/** Reads IDs from arguments and flags: hexadecimal numbers. */
public final class Ids {
    private Ids() {}

    public static long lease(String text) {
        try {
            return GoNumber.parseInt(text, 16);
        } catch (GoSyntaxException wrong) {
            throw invalid("lease", text);
        }
    }

    public static long member(String text) {
        try {
            return GoNumber.parseUint(text, 16);
        } catch (GoSyntaxException wrong) {
            throw invalid("member", text);
        }
    }

    private static CommandFailure invalid(String owner, String text) {
        return CommandFailure.badArguments(
                "a " + owner + " ID must be a hexadecimal number, not " + GoQuote.quote(text));
    }
}
