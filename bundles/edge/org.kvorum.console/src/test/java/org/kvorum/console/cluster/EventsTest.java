// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.command.AlarmRequest;

final class EventsTest {
    private static final MemberInfo A = member(1, "a", false);
    private static final MemberInfo LEARNER = member(2, "b", true);
    private static final AlarmRequest FULL = new AlarmRequest(0, 1, AlarmRequest.NOSPACE);

    private static MemberInfo member(long id, String name, boolean learner) {
        return new MemberInfo(id, name, List.of("http://h" + id + ":2380"), List.of(), learner);
    }

    private static MemberEvent compaction(long time, String text) {
        return Events.of(time, Events.COMPACTION, text, false);
    }

    @Test
    void eachChangeOfTheStateIsASentence() {
        var before = new ClusterState(1, 2, 0, List.of(), List.of(A, LEARNER, member(3, "c", false)));
        var now = new ClusterState(2, 3, 50, List.of(FULL), List.of(A, member(2, "b", false), member(4, "", true)));

        assertThat(before.since(before, 7)).isEmpty();
        assertThat(now.since(before, 7))
                .extracting(MemberEvent::text)
                .containsExactly(
                        "b was elected leader in term 3.",
                        "The history was compacted up to revision 50.",
                        "Alarm NOSPACE of a was raised.",
                        "Member b was promoted to a voter.",
                        "A learner was added at http://h4:2380.",
                        "Member c was removed.");
        assertThat(new ClusterState(2, 3, 50, List.of(), now.members()).since(now, 8))
                .containsExactly(Events.of(8, Events.ALARM, "Alarm NOSPACE of a was cleared.", false));
    }

    @Test
    void transfersForTheSameReasonAreDifferentEvents() {
        var logs = Stream.of(A, LEARNER)
                .map(from -> new Events.Source(
                        from,
                        List.of(new MemberEvent(Instant.EPOCH, "placement", "speed", "from " + from.name(), true))));

        assertThat(Events.merged(logs.toList())).hasSize(2);
    }

    @Test
    void anEventThatSeveralMembersHaveSeenIsShownOnce() {
        var own = List.of(compaction(3_000, "x"), compaction(1_000, "x"));
        var other = List.of(compaction(90_000, "x"), compaction(23_400, "x"), compaction(2_000, "y"));

        assertThat(Events.merged(List.of(new Events.Source(A, own), new Events.Source(LEARNER, other))))
                .extracting(event -> event.time().toEpochMilli())
                .containsExactly(90_000L, 3_000L, 2_000L, 1_000L);
    }

    @Test
    void aMembershipChangeOfARepairIsShownOnce() {
        var before = new ClusterState(1, 2, 0, List.of(), List.of(A, LEARNER));
        var seen = new ClusterState(1, 2, 0, List.of(), List.of(A, member(2, "b", false))).since(before, 2_000);
        var own = new MemberEvent(Instant.ofEpochSecond(1), MemberEvent.REPAIR, "promote", "it was promoted", false);

        assertThat(Events.merged(
                        List.of(new Events.Source(A, seen), new Events.Source(LEARNER, List.of(own, seen.get(0))))))
                .extracting(MemberEvent::text)
                .containsExactly("b: It was promoted.");
    }

    /**
     * Returns the events about member c, for which each letter is a poll: Leader, Follower, or a dash for no
     * connection.
     */
    private static List<MemberEvent> polled(String polls) {
        var peers = new PeerReachability();
        var events = new ArrayList<MemberEvent>();
        for (int second = 0; second < polls.length(); second++) {
            char state = polls.charAt(second);
            events.addAll(peers.poll(
                    List.of(member(3, "c", false)),
                    id -> state != '-',
                    state == 'L' ? 3 : 1,
                    second * 1000L,
                    second * 1_000_000_000L));
        }
        return events;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FF-----F          | 2 c became unreachable. 7 c is reachable again.
            LFFF---           | 4 c, the leader, became unreachable.
            LFFFFFFFFFFFF---  | 13 c became unreachable.
            F--F--F           | ''
            -----F            | ''
            """)
    void aMemberThatGoesDownAndComesBackIsRecorded(String polls, String expected) {
        assertThat(polled(polls).stream()
                        .map(event -> event.time().getEpochSecond() + " " + event.text())
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }

    @Test
    void whatMayBeAPartitionNamesItsObservers() {
        var ofA = Stream.concat(polled("L---F---").stream(), Stream.of(Events.noLeader(9_000)))
                .toList();

        assertThat(Events.merged(List.of(new Events.Source(A, ofA), new Events.Source(LEARNER, polled("FF---")))))
                .extracting(MemberEvent::text)
                .containsExactly(
                        "No leader (seen by a).",
                        "c, the leader, became unreachable (seen by a).",
                        "c is reachable again (seen by a).",
                        "c, the leader, became unreachable (seen by a, b).");
    }

    @Test
    void frequentEventsDoNotDisplaceRareOnes() {
        var alarm = Events.of(0, Events.ALARM, "old", true);
        var compactions = LongStream.rangeClosed(1, 500).mapToObj(time -> compaction(time, "x"));

        assertThat(Events.newest(Stream.concat(Stream.of(alarm), compactions)))
                .hasSizeLessThan(20)
                .startsWith(compaction(500, "x"))
                .endsWith(alarm);
    }
}
