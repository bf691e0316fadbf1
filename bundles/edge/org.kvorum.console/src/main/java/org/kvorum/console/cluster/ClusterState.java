// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.command.AlarmRequest;

/**
 * The part of the cluster's state whose changes are events.
 *
 * @param leader not 0
 * @param compacted the revision up to which the history is compacted
 */
record ClusterState(long leader, long term, long compacted, List<AlarmRequest> alarms, List<MemberInfo> members) {
    /** Returns what has happened since an earlier state, as events at a time. */
    List<MemberEvent> since(ClusterState before, long time) {
        var events = new ArrayList<MemberEvent>();
        var known = Stream.concat(members.stream(), before.members.stream()).toList();
        if (term > before.term) {
            events.add(election(time));
        }
        if (compacted > before.compacted) {
            events.add(Events.of(
                    time, Events.COMPACTION, "The history was compacted up to revision " + compacted + ".", false));
        }
        alarms.stream()
                .filter(alarm -> !before.alarms.contains(alarm))
                .forEach(alarm -> events.add(Events.of(time, Events.ALARM, name(alarm, known) + " was raised.", true)));
        before.alarms.stream()
                .filter(alarm -> !alarms.contains(alarm))
                .forEach(alarm ->
                        events.add(Events.of(time, Events.ALARM, name(alarm, known) + " was cleared.", false)));
        members.forEach(member -> change(before.find(member.id()), member, time).ifPresent(events::add));
        before.members.stream()
                .filter(member -> find(member.id()).isEmpty())
                .forEach(member -> events.add(
                        membership(time, "remove-old-id", member, "Member " + member.label() + " was removed.")));
        return events;
    }

    /** Returns the beginning of this term as an event. */
    MemberEvent election(long time) {
        return Events.of(
                time,
                MemberEvent.LEADER,
                MemberInfo.label(members, leader) + " was elected leader in term " + term + ".",
                false);
    }

    private Optional<MemberInfo> find(long id) {
        return members.stream().filter(member -> member.id() == id).findFirst();
    }

    private static Optional<MemberEvent> change(Optional<MemberInfo> before, MemberInfo now, long time) {
        if (before.isEmpty()) {
            // It has no name until it starts.
            return Optional.of(membership(
                    time,
                    "add-learner",
                    now,
                    "A " + (now.learner() ? "learner" : "member") + " was added at " + String.join(", ", now.peerUrls())
                            + "."));
        }
        return before.get().learner() && !now.learner()
                ? Optional.of(membership(time, "promote", now, "Member " + now.label() + " was promoted to a voter."))
                : Optional.empty();
    }

    /** A repair records the same change under this action. */
    private static MemberEvent membership(long time, String action, MemberInfo member, String text) {
        return new MemberEvent(Instant.ofEpochMilli(time), Events.MEMBER, Events.action(action, member), text, false);
    }

    private static String name(AlarmRequest alarm, List<MemberInfo> members) {
        return "Alarm " + alarm.alarmName()
                + (alarm.memberId() == 0 ? "" : " of " + MemberInfo.label(members, alarm.memberId()));
    }
}
