// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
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
    void anEventThatSeveralMembersHaveSeenIsShownOnce() {
        var own = List.of(compaction(3_000, "x"), compaction(1_000, "x"));
        var other = List.of(compaction(60_000, "x"), compaction(3_400, "x"), compaction(2_000, "y"));

        assertThat(Events.merged(List.of(own, other)))
                .extracting(event -> event.time().toEpochMilli())
                .containsExactly(60_000L, 3_000L, 2_000L, 1_000L);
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
