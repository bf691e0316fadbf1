// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.text;

import java.util.ArrayList;
import java.util.List;

/** Breaks a text into lines for a terminal. */
public final class Paragraph {
    private static final int COLUMNS = 110;

    private Paragraph() {}

    /**
     * Returns the lines. They break only at spaces.
     *
     * @param lead begins the first line; the others are indented as far
     */
    public static List<String> of(String lead, String text) {
        return of(lead, text, COLUMNS);
    }

    /** Like {@link #of(String, String)}, for another width. A word that is longer is not split. */
    public static List<String> of(String lead, String text, int columns) {
        var lines = new ArrayList<String>();
        var line = new StringBuilder(lead);
        for (var word : text.split(" ", -1)) {
            if (line.length() > lead.length() && line.length() + word.length() > columns) {
                lines.add(line.toString().stripTrailing());
                line = new StringBuilder(" ".repeat(lead.length()));
            }
            line.append(word).append(' ');
        }
        lines.add(line.toString().stripTrailing());
        return lines;
    }
}
