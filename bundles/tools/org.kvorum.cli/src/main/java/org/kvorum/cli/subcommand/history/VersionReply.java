// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.cli.reply.Reply;
import org.kvorum.cli.reply.SimplePrinter;
import org.kvorum.proto.mvccpb.Event;
import org.kvorum.proto.mvccpb.KeyValue;

/**
 * One change of a key in its history.
 *
 * @param event the change
 * @param before the pair before it; {@code null} if there was none, or it is not known
 * @param time when it was written, if that is known
 * @param brief whether to leave out the values
 */
record VersionReply(Event event, @Nullable KeyValue before, Optional<RevisionTimes.Span> time, boolean brief)
        implements Reply {
    @Override
    public void simple(SimplePrinter simple) {
        var pair = event.getKv();
        simple.line("revision " + pair.getModRevision()
                + time.map(span -> " " + ValueFormatter.time(span)).orElse("") + ": " + change()
                + (isDeletion() ? "" : ", " + ValueFormatter.facts(pair)));
        difference().forEach(line -> simple.line("  " + line));
    }

    @Override
    public Object json(boolean hex) {
        var pair = event.getKv();
        var json = new LinkedHashMap<String, Object>();
        json.put("revision", pair.getModRevision());
        time.ifPresent(span -> {
            span.from().ifPresent(from -> json.put("earliest", from.toString()));
            json.put("latest", span.to().toString());
        });
        json.put("change", change());
        if (!isDeletion()) {
            json.put("size", pair.getValue().size());
            json.put("kv", brief ? pair.toBuilder().clearValue().build() : pair);
            if (!brief) {
                json.put("difference", difference());
            }
        }
        return json;
    }

    private boolean isDeletion() {
        return event.getType() == Event.EventType.DELETE;
    }

    private String change() {
        if (isDeletion()) {
            return "deleted";
        }
        return event.getKv().getVersion() == 1 ? "created" : "changed";
    }

    private List<String> difference() {
        return brief || isDeletion() ? List.of() : ValueFormatter.difference(before, event.getKv());
    }
}
