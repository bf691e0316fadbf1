// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;

/**
 * Something that has happened in the cluster.
 *
 * @param time milliseconds since 1970
 * @param text a sentence; the same on all members that have seen it
 * @param bad whether it is a sign of trouble
 */
record Event(long time, String kind, String text, boolean bad) {
    static final String LEADER = "leader";
    static final String REPAIR = "repair";
    static final String COMPACTION = "compaction";
    static final String ALARM = "alarm";
    static final String MEMBER = "member";
    static final String BACKUP = "backup";

    /** For each kind, so that frequent events, such as compactions, do not displace the others. */
    private static final int EVENTS_MAX = 16;

    /** Members notice the same event within this time. */
    private static final long SAME_MILLIS = 10_000;

    /** Returns the newest events of each kind, newest first. */
    static List<Event> newest(Stream<Event> events) {
        var counts = new HashMap<String, Integer>();
        var newest = new ArrayList<Event>();
        for (var event :
                events.sorted(Comparator.comparingLong(Event::time).reversed()).toList()) {
            if (counts.merge(event.kind, 1, Integer::sum) <= EVENTS_MAX) {
                newest.add(event);
            }
        }
        return List.copyOf(newest);
    }

    /** Returns the newest events of several members. An event that several have seen has the time of the first list. */
    static List<Event> merged(List<List<Event>> lists) {
        var all = new ArrayList<Event>();
        for (var list : lists) {
            all.addAll(list.stream()
                    .filter(event -> all.stream().noneMatch(event::isSame))
                    .toList());
        }
        return newest(all.stream());
    }

    private boolean isSame(Event other) {
        return text.equals(other.text) && Math.abs(time - other.time) <= SAME_MILLIS;
    }

    static JsonArray json(List<Event> events) {
        var list = new JsonArray();
        events.forEach(event -> {
            var shown = new JsonObject();
            shown.addProperty("time", event.time);
            shown.addProperty("kind", event.kind);
            shown.addProperty("text", event.text);
            shown.addProperty("bad", event.bad);
            list.add(shown);
        });
        return list;
    }

    /** Reads what {@link #json} has written. */
    static List<Event> parse(String json) {
        return JsonParser.parseString(json).getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(shown -> new Event(
                        shown.get("time").getAsLong(),
                        shown.get("kind").getAsString(),
                        shown.get("text").getAsString(),
                        shown.get("bad").getAsBoolean()))
                .toList();
    }
}
