// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.flags;

import java.util.List;
import java.util.Map;
import org.kvorum.cli.text.Columns;

/** The table of flags in help texts. */
public final class FlagTable {
    private static final String NO_LETTER = "    ";

    private FlagTable() {}

    /**
     * Returns one line for each flag: its names, the word for its value, its usage, and its default unless that says
     * nothing.
     */
    public static List<String> of(List<Flag> flags) {
        return Columns.of(
                flags.stream()
                        .map(flag -> Map.entry(names(flag), flag.usage() + initial(flag)))
                        .toList(),
                "  ");
    }

    private static String names(Flag flag) {
        String names = flag.letter().isPresent() ? flag.names() : NO_LETTER + flag.names();
        return flag.value().isEmpty() ? names : names + " " + flag.value();
    }

    private static String initial(Flag flag) {
        boolean tells = switch (flag.kind()) {
            case SWITCH -> flag.initial().equals("true");
            case NUMBER, COUNT -> !flag.initial().equals("0");
            case TEXT -> !flag.initial().isEmpty() && !flag.initial().equals("0");
            case LIST, DURATION -> true;
        };
        return tells ? " (default " + flag.initial() + ")" : "";
    }
}
