// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.console.request.ConsoleException;
import org.kvorum.text.Json;

/** Creates, merges and shows the entries of event logs. */
final class Events {
    static final String CONNECTION = "connection";
    static final String COMPACTION = "compaction";
    static final String ALARM = "alarm";
    static final String MEMBER = "member";
    static final String BACKUP = "backup";

    /** For each kind, so that frequent events, such as compactions, do not displace the others. */
    private static final int EVENTS_MAX = 16;

    /** Members record the same event within this time, even if one is slow or their clocks differ. */
    private static final long SAME_MILLIS = 60_000;

    private static final String NO_LEADER = "no-leader";

    /** The actions that may be true only for the member that has recorded them, as in a network partition. */
    private static final Pattern SUBJECTIVE = Pattern.compile("(un)?reachable/.*|" + NO_LEADER);

    /** The event log of a member. */
    record Source(MemberInfo member, List<MemberEvent> events) {}

    /** An event, and the names of the members that have recorded it. */
    private record Merged(MemberEvent event, SortedSet<String> observers) {}

    private Events() {}

    /** Returns an event that a member has observed. Its text must be the same on all members. */
    static MemberEvent of(long millis, String kind, String text, boolean warning) {
        return new MemberEvent(Instant.ofEpochMilli(millis), kind, "", text, warning);
    }

    /** Returns the event that this member has lost its leader. */
    static MemberEvent noLeader(long millis) {
        return new MemberEvent(Instant.ofEpochMilli(millis), MemberEvent.LEADER, NO_LEADER, "No leader.", true);
    }

    /** Returns an action on a member. Its name and its ID may change in a repair, but its address does not. */
    static String action(String action, MemberInfo member) {
        return action + "/" + String.join(",", member.peerUrls());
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

    /**
     * Returns the newest events of several members, each one once. An event that several have recorded has the time of
     * the first log. A step of a repair replaces the membership change that it has caused, because it gives the cause.
     */
    static List<MemberEvent> merged(List<Source> logs) {
        var all = new ArrayList<Merged>();
        for (var log : logs) {
            log.events().stream()
                    .filter(MemberEvent::isRepair)
                    .forEach(event -> all.add(new Merged(named(event, log.member()), new TreeSet<>())));
        }
        for (var log : logs) {
            var observer = log.member().label();
            for (var event : log.events()) {
                if (!event.isRepair()) {
                    // What one member has recorded twice has happened twice.
                    var same = all.stream()
                            .filter(other -> !other.observers().contains(observer) && isSame(event, other.event()))
                            .min(Comparator.comparingLong(other -> distanceMillis(event, other.event())));
                    same.ifPresentOrElse(
                            other -> other.observers().add(observer),
                            () -> all.add(new Merged(event, new TreeSet<>(Set.of(observer)))));
                }
            }
        }
        return newest(all.stream().map(Events::withObservers));
    }

    private static MemberEvent named(MemberEvent repair, MemberInfo member) {
        return new MemberEvent(
                repair.time(),
                repair.kind(),
                action(repair.action(), member),
                member.label() + ": " + ConsoleException.sentence(repair.text()),
                repair.warning());
    }

    private static MemberEvent withObservers(Merged merged) {
        var event = merged.event();
        if (!SUBJECTIVE.matcher(event.action()).matches()) {
            return event;
        }
        var text = event.text().replaceFirst("\\.$", "") + " (seen by " + String.join(", ", merged.observers()) + ").";
        return new MemberEvent(event.time(), event.kind(), event.action(), text, event.warning());
    }

    private static boolean isSame(MemberEvent event, MemberEvent other) {
        return event.action().equals(other.action())
                // Only an action on a member identifies an event without its text.
                && (event.action().contains("/") || event.text().equals(other.text()))
                && distanceMillis(event, other) <= SAME_MILLIS;
    }

    private static long distanceMillis(MemberEvent event, MemberEvent other) {
        return Math.abs(event.time().toEpochMilli() - other.time().toEpochMilli());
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
