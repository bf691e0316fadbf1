// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.util.LinkedHashMap;
import java.util.List;
import org.kvorum.cli.reply.Fields;
import org.kvorum.cli.reply.Reply;
import org.kvorum.cli.text.Table;

/** A reply of one row, in the four formats of etcdutl. */
record RowReply(List<Figure> all) implements Reply {
    /**
     * One value, with its name in each format.
     *
     * @param shown the text in the formats {@code simple} and {@code table}
     */
    record Figure(String column, String field, String property, Object value, String shown) {
        Figure(String column, String field, String property, Object value) {
            this(column, field, property, value, String.valueOf(value));
        }
    }

    @Override
    public void fields(Fields fields) {
        all.forEach(figure -> fields.plain(figure.field(), figure.value()));
    }

    @Override
    public Table table() {
        return new Table(
                all.stream().map(Figure::column).toList(),
                List.of(all.stream().map(Figure::shown).toList()));
    }

    @Override
    public Object json(boolean hex) {
        var json = new LinkedHashMap<String, Object>();
        all.forEach(figure -> json.put(figure.property(), figure.value()));
        return json;
    }
}
