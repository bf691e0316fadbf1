// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kvorum.cli.text.Paragraph;
import org.kvorum.cli.text.Table;
import org.kvorum.text.Json;

/** The output of a command: a table, or a JSON array of objects. */
final class Rows {
    private static final int LAST_COLUMN_MIN = 20;

    private final List<String> headers;
    private final List<List<Object>> rows = new ArrayList<>();

    Rows(String... headers) {
        this.headers = List.of(headers);
    }

    Rows add(Object... cells) {
        if (cells.length != headers.size()) {
            throw new IllegalArgumentException(cells.length + " cells below " + headers.size() + " headers");
        }
        rows.add(List.of(cells));
        return this;
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    String table() {
        return table(0);
    }

    /** Returns the table for a terminal of this width, or 0 for any. The last column is wrapped if that is enough. */
    String table(int columns) {
        var widths = IntStream.range(0, headers.size()).map(this::width).toArray();
        int lead = IntStream.of(widths)
                .limit(widths.length - 1L)
                .map(width -> width + 2)
                .sum();
        int wrapAt = columns - lead >= LAST_COLUMN_MIN ? columns : Integer.MAX_VALUE;
        var out = new StringBuilder();
        Stream.concat(Stream.of(headers), rows.stream())
                .map(row -> line(row, widths))
                .forEach(line -> (line.length() <= wrapAt
                                ? List.of(line)
                                : Paragraph.of(line.substring(0, lead), line.substring(lead), wrapAt))
                        .forEach(part -> out.append(part).append('\n')));
        var cells = rows.stream()
                .map(row -> row.stream().map(Object::toString).toList())
                .toList();
        return new Table(headers, cells).fit(out.toString(), columns);
    }

    private int width(int column) {
        return IntStream.concat(
                        IntStream.of(headers.get(column).length()),
                        rows.stream().mapToInt(row -> row.get(column).toString().length()))
                .max()
                .orElse(0);
    }

    private static String line(List<?> cells, int[] widths) {
        var line = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            var text = cells.get(i).toString();
            boolean number = cells.get(i) instanceof Number;
            var padding = " ".repeat(widths[i] - text.length());
            line.append(i == 0 ? "" : "  ").append(number ? padding + text : text + padding);
        }
        return line.toString().stripTrailing();
    }

    /** Returns the rows as JSON. The names are the headers in lower case and with underscores. */
    String json() {
        return Json.encode(objects()) + "\n";
    }

    List<Map<String, Object>> objects() {
        var objects = new ArrayList<Map<String, Object>>();
        for (var row : rows) {
            var object = new LinkedHashMap<String, Object>();
            for (int i = 0; i < row.size(); i++) {
                object.put(headers.get(i).toLowerCase(Locale.ROOT).replace(' ', '_'), row.get(i));
            }
            objects.add(object);
        }
        return objects;
    }
}
