// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.text;

import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A table of strings.
 *
 * @param head the names of the columns
 * @param rows each has as many cells as there are columns
 */
public record Table(List<String> head, List<List<String>> rows) {
    public Table {
        head = List.copyOf(head);
        rows = rows.stream().map(List::copyOf).toList();
    }

    /** Returns one line for each row, with commas between the cells. */
    public List<String> lines() {
        return rows.stream().map(row -> String.join(", ", row)).toList();
    }

    /**
     * Returns the table in a frame, in the layout of the Go library tablewriter: centred names in capitals, cells
     * aligned to the right.
     *
     * @param columns the width that it must {@link #fit}
     */
    public String framed(int columns) {
        List<String> names = head.stream()
                .map(name -> name.replace('_', ' ').toUpperCase(Locale.ROOT))
                .toList();
        int[] widths = IntStream.range(0, names.size())
                .map(column -> Math.max(
                        width(names.get(column)),
                        rows.stream()
                                .mapToInt(row -> width(row.get(column)))
                                .max()
                                .orElse(0)))
                .toArray();
        var frame = new StringBuilder();
        rule(frame, widths, "┌", "┬", "┐");
        row(frame, column -> centred(names.get(column), widths[column]), widths.length);
        if (!rows.isEmpty()) {
            rule(frame, widths, "├", "┼", "┤");
        }
        for (List<String> row : rows) {
            row(frame, column -> " ".repeat(widths[column] - width(row.get(column))) + row.get(column), widths.length);
        }
        rule(frame, widths, "└", "┴", "┘");
        return fit(frame.toString(), columns);
    }

    /**
     * Returns a rendering of this table if it fits a width. Otherwise returns each cell on a line of its own, like the
     * expanded display of psql.
     *
     * @param columns the width; 0 for any
     */
    public String fit(String rendered, int columns) {
        if (columns <= 0 || rows.isEmpty() || rendered.lines().allMatch(line -> width(line) <= columns)) {
            return rendered;
        }
        int indent = head.stream().mapToInt(Table::width).max().orElse(0) + 2;
        var text = new StringBuilder();
        for (var row : rows) {
            text.append(text.isEmpty() ? "" : "\n");
            for (int i = 0; i < row.size(); i++) {
                Paragraph.of(head.get(i) + " ".repeat(indent - width(head.get(i))), row.get(i), columns)
                        .forEach(line -> text.append(line).append('\n'));
            }
        }
        return text.toString();
    }

    private static int width(String text) {
        return text.codePointCount(0, text.length());
    }

    private static void rule(StringBuilder frame, int[] widths, String left, String between, String right) {
        frame.append(IntStream.of(widths)
                        .mapToObj(width -> "─".repeat(width + 2))
                        .collect(Collectors.joining(between, left, right)))
                .append('\n');
    }

    private static void row(StringBuilder frame, IntFunction<String> cell, int columns) {
        frame.append(IntStream.range(0, columns).mapToObj(cell).collect(Collectors.joining(" │ ", "│ ", " │")))
                .append('\n');
    }

    private static String centred(String text, int width) {
        int left = (width - width(text)) / 2;
        return " ".repeat(left) + text + " ".repeat(width - width(text) - left);
    }
}
