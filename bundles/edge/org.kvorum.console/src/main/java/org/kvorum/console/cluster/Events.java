// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.text.Json;

/** Creates, merges and shows the entries of event logs. */
final class Events {
    static final String LEADER = "leader";
    static final String COMPACTION = "compaction";
    static final String ALARM = "alarm";
    static final String MEMBER = "member";
    static final String BACKUP = "backup";

    /** For each kind, so that frequent events, such as compactions, do not displace the others. */
    private static final int EVENTS_MAX = 16;

    /** Members notice the same event within this time. */
    private static final long SAME_MILLIS = 10_000;

    private Events() {}

    /** Returns an event that a member has observed. Its text must be the same on all members. */
    static MemberEvent of(long millis, String kind, String text, boolean warning) {
        return new MemberEvent(Instant.ofEpochMilli(millis), kind, "", text, warning);
    }

    /** Returns the newest events of each kind, newest first. */
    static List<MemberEvent> newest(Stream<MemberEvent> events) {
        var counts = new HashMap<String, Integer>();
        var newest = new ArrayList<MemberEvent>();
        for (var event : events.sorted(Comparator.comparing(MemberEvent::time).reversed())
                .toList()) {
            if (counts.merge(event.kind(), 1, Integer::sum) <= EVENTS_MAX) {
                newest.add(event);
            }
        }
        return List.copyOf(newest);
    }

    /** Returns the newest events of several members. An event that several have seen has the time of the first list. */
    static List<MemberEvent> merged(List<List<MemberEvent>> lists) {
        var all = new ArrayList<MemberEvent>();
        for (var list : lists) {
            all.addAll(list.stream()
                    .filter(event -> all.stream().noneMatch(other -> isSame(event, other)))
                    .toList());
        }
        return newest(all.stream());
    }

    private static boolean isSame(MemberEvent event, MemberEvent other) {
        return event.text().equals(other.text())
                && Math.abs(event.time().toEpochMilli() - other.time().toEpochMilli()) <= SAME_MILLIS;
    }

    static List<?> json(List<MemberEvent> events) {
        return events.stream()
                .map(event -> new Json()
                        .put("time", event.time().toEpochMilli())
                        .put("kind", event.kind())
                        .put("text", event.text())
                        .put("bad", event.warning()))
                .toList();
    }
}
