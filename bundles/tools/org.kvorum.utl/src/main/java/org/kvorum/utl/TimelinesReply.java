// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.Timeline;
import org.kvorum.cli.reply.Reply;
import org.kvorum.cli.reply.SimplePrinter;
import org.kvorum.cli.text.Table;
import org.kvorum.text.HumanSize;
import org.kvorum.text.Json;

/** The output of {@code backup list}. */
record TimelinesReply(List<Timeline> timelines) implements Reply {
    @Override
    public void simple(SimplePrinter simple) {
        for (var timeline : timelines) {
            simple.line("Timeline " + timeline.id() + " (" + origin(timeline)
                    + (timeline.parent().isEmpty() ? "" : " from " + timeline.parent()) + "), cluster "
                    + Long.toHexString(timeline.clusterId()) + ", " + HumanSize.of(timeline.sizeBytes()));
            if (timeline.spans().isEmpty()) {
                simple.line("  recovery window: none");
            }
            timeline.spans()
                    .forEach(span -> simple.line("  recovery window: from "
                            + span.from().text() + " to " + span.to().text()));
            timeline.snapshots()
                    .forEach(snapshot ->
                            simple.line("  snapshot: " + text(snapshot)).line("    " + snapshot.name()));
            timeline.problems().forEach(problem -> simple.line("  problem: " + problem));
        }
    }

    private static String origin(Timeline timeline) {
        return timeline.origin().name().toLowerCase(Locale.ROOT);
    }

    private static String text(Timeline.Snapshot snapshot) {
        return snapshot.at().text() + ", " + HumanSize.of(snapshot.sizeBytes())
                + snapshot.verified().map(time -> ", verified at " + time).orElse("")
                + (snapshot.usable() ? "" : ", excluded from restores");
    }

    /** Has one row for each span. */
    @Override
    public Table table() {
        var rows = new ArrayList<List<String>>();
        for (var timeline : timelines) {
            var problems = Integer.toString(timeline.problems().size());
            if (timeline.spans().isEmpty()) {
                rows.add(List.of(timeline.id(), origin(timeline), "", "", "", "", problems));
            }
            for (var span : timeline.spans()) {
                rows.add(List.of(
                        timeline.id(),
                        origin(timeline),
                        span.from().time().toString(),
                        span.to().time().toString(),
                        Long.toString(span.from().revision()),
                        Long.toString(span.to().revision()),
                        problems));
            }
        }
        return new Table(List.of("timeline", "origin", "from", "to", "from revision", "to revision", "problems"), rows);
    }

    @Override
    public Object json(boolean hex) {
        return timelines.stream().map(TimelinesReply::json).toList();
    }

    private static Object json(Timeline timeline) {
        var spans = timeline.spans().stream()
                .map(span -> new Json().put("from", json(span.from())).put("to", json(span.to())))
                .toList();
        return new Json()
                .put("id", timeline.id())
                .put("origin", origin(timeline))
                .put("parent", timeline.parent())
                .put("clusterId", Long.toHexString(timeline.clusterId()))
                .put("sizeBytes", timeline.sizeBytes())
                .put("spans", spans)
                .put(
                        "snapshots",
                        timeline.snapshots().stream().map(TimelinesReply::json).toList())
                .put("problems", timeline.problems());
    }

    private static Object json(Timeline.Snapshot snapshot) {
        var json = new Json()
                .put("name", snapshot.name())
                .put("at", json(snapshot.at()))
                .put("sizeBytes", snapshot.sizeBytes())
                .put("usable", snapshot.usable());
        snapshot.verified().ifPresent(time -> json.put("verified", time.toString()));
        return json;
    }

    static Json json(Position position) {
        return new Json()
                .put("index", position.index())
                .put("revision", position.revision())
                .put("time", position.time());
    }
}
