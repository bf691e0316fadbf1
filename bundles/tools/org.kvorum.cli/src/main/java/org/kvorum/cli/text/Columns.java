// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.text;

import java.util.List;
import java.util.Map;

/** Formats lines with two columns. */
public final class Columns {
    private Columns() {}

    /**
     * Returns a line for each row, with the second column aligned.
     *
     * @param rows the strings of both columns; the second may be empty
     * @param gap stands between the columns
     */
    public static List<String> of(List<Map.Entry<String, String>> rows, String gap) {
        int width = rows.stream()
                .filter(row -> !row.getValue().isEmpty())
                .mapToInt(row -> row.getKey().length())
                .max()
                .orElse(0);
        return rows.stream()
                .map(row -> row.getValue().isEmpty()
                        ? row.getKey()
                        : row.getKey() + " ".repeat(width - row.getKey().length()) + gap + row.getValue())
                .toList();
    }
}
