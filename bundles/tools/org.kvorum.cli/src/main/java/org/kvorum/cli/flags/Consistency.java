// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.flags;

import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;
import org.kvorum.cli.text.GoQuote;

/** Reads the flag {@code --consistency}. */
public final class Consistency {
    private Consistency() {}

    /** Returns whether the server may respond without contacting the other members. */
    public static boolean serializable(Values flags) {
        String consistency = flags.text("consistency");
        return switch (consistency) {
            case "s" -> true;
            case "l" -> false;
            default ->
                throw new CommandFailure(
                        CommandFailure.BAD_FEATURE, "--consistency must be l or s, not " + GoQuote.quote(consistency));
        };
    }
}
