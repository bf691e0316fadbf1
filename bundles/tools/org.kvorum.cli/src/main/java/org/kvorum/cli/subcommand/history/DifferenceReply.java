// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.admin.history.Difference;
import org.kvorum.cli.reply.Reply;
import org.kvorum.cli.reply.SimplePrinter;
import org.kvorum.proto.mvccpb.KeyValue;

/**
 * One key in the output of {@code diff}.
 *
 * @param brief whether to leave out the values
 */
record DifferenceReply(Difference difference, boolean brief) implements Reply {
    @Override
    public void simple(SimplePrinter simple) {
        simple.line(change() + " "
                + ValueFormatter.key(difference.key(), simple.style().hex()) + " ("
                + ValueFormatter.facts(difference.first(), difference.second()) + ")");
        lines().forEach(line -> simple.line("  " + line));
    }

    @Override
    public Object json(boolean hex) {
        var json = new LinkedHashMap<String, Object>();
        json.put("change", change());
        json.put("key", difference.key());
        put(json, "before", difference.first());
        put(json, "after", difference.second());
        if (!brief) {
            json.put("difference", lines());
        }
        return json;
    }

    private void put(Map<String, Object> json, String name, @Nullable KeyValue pair) {
        if (pair != null) {
            json.put(name, brief ? pair.toBuilder().clearValue().build() : pair);
        }
    }

    private String change() {
        if (difference.first() == null) {
            return "created";
        }
        return difference.second() == null ? "deleted" : "changed";
    }

    private List<String> lines() {
        return brief ? List.of() : ValueFormatter.difference(difference.first(), difference.second());
    }
}
