// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.api.backup.Timeline.Origin.CONTINUED;
import static org.kvorum.api.backup.Timeline.Origin.FORKED;
import static org.kvorum.api.backup.Timeline.Origin.NEW;
import static org.kvorum.api.backup.Timeline.Origin.RESTORED;
import static org.kvorum.backup.write.LogMatcher.Match.DIFFERENT;
import static org.kvorum.backup.write.LogMatcher.Match.GONE;
import static org.kvorum.backup.write.LogMatcher.Match.SAME;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kvorum.api.backup.Timeline.Origin;
import org.kvorum.backup.format.Ancestry;
import org.kvorum.backup.format.TimelineName;
import org.kvorum.backup.write.Lineage.Admitted;
import org.kvorum.backup.write.Lineage.Other;
import org.kvorum.backup.write.Lineage.Unproven;
import org.kvorum.backup.write.Lineage.Verdict;
import org.kvorum.backup.write.LogMatcher.Match;

final class LineageTest {
    private static final String URL = "file:///backup";
    private static final TimelineName FIRST = timeline(1, NEW, "");
    private static final TimelineName DRILL = timeline(2, RESTORED, FIRST.id());
    private static final TimelineName NEXT = timeline(3, CONTINUED, FIRST.id());
    private static final TimelineName RIVAL = timeline(4, NEW, "");
    private static final TimelineName FORK = timeline(5, FORKED, FIRST.id());
    private static final List<TimelineName> ALL = List.of(FIRST, DRILL, NEXT, RIVAL, FORK);
    private static final Ancestry OF_FIRST = new Ancestry(CONTINUED, FIRST.id(), URL, "");

    private static TimelineName timeline(long second, Origin origin, String parent) {
        return new TimelineName(Instant.ofEpochSecond(second), 1, origin, parent, 1, -1);
    }

    private static Other idle(TimelineName name, Match match) {
        return new Other(name, 100 * name.begun().getEpochSecond(), Instant.EPOCH, match, false, false);
    }

    private static Other live(TimelineName name, Match match) {
        return new Other(name, 100, Instant.EPOCH, match, true, false);
    }

    private static Lineage lineage(Ancestry ancestry, Other... others) {
        return new Lineage(ALL, List.of(others), ancestry, URL, 1, false);
    }

    private static ShipperState stateOf(Verdict verdict) {
        return ShipperState.SEARCHING.next(new ShipperState.Facts(verdict, true, false, true, true));
    }

    @Test
    void onlyATargetWithoutDataIsFreeForAClusterWithoutVerification() {
        assertThat(lineage(Ancestry.NONE).judge()).isEqualTo(new Admitted(NEW, "", -1));
        for (var match : List.of(GONE, DIFFERENT)) {
            assertThat(lineage(Ancestry.NONE, idle(FIRST, match)).judge()).isInstanceOf(Unproven.class);
            for (var origin : List.of(CONTINUED, RESTORED, FORKED)) {
                assertThat(lineage(new Ancestry(origin, "another"), idle(FIRST, match))
                                .judge())
                        .isInstanceOf(Unproven.class);
            }
        }
    }

    @Test
    void fileOfAnotherClusterIsNoVerification() {
        assertThat(new Lineage(ALL, List.of(idle(FIRST, DIFFERENT)), OF_FIRST, URL, 2, false).judge())
                .isInstanceOf(Unproven.class);
    }

    @Test
    void memberThatHasLostItsLogContinuesTheLastTimelineOfItsHistory() {
        assertThat(lineage(OF_FIRST, idle(FIRST, GONE), live(DRILL, DIFFERENT), idle(NEXT, GONE))
                        .judge())
                .isEqualTo(new Admitted(CONTINUED, NEXT.id(), 300));
    }

    @Test
    void replacementOfTheLastWriterMayWriteButNotDelete() {
        var gone = new Other(FIRST, 100, Instant.EPOCH, GONE, false, true);
        assertThat(lineage(Ancestry.NONE, gone).judge()).isEqualTo(new Admitted(FORKED, FIRST.id(), 100));
        var different = new Other(FIRST, 100, Instant.EPOCH, DIFFERENT, false, true);
        assertThat(lineage(Ancestry.NONE, different).judge()).isInstanceOf(Unproven.class);
    }

    @Test
    void forcedMemberProvesItsDescentByItsLog() {
        assertThat(lineage(new Ancestry(FORKED, ""), idle(FIRST, SAME)).judge())
                .isEqualTo(new Admitted(FORKED, FIRST.id(), 100));
    }

    @Test
    void copyYieldsToItsRunningParentButNeverTheReverse() {
        var restored = new Ancestry(RESTORED, FIRST.id());
        assertThat(lineage(restored, idle(FIRST, DIFFERENT), idle(NEXT, DIFFERENT))
                        .judge())
                .isEqualTo(new Admitted(RESTORED, FIRST.id(), 300));
        assertThat(stateOf(lineage(restored, live(NEXT, DIFFERENT)).judge())).isEqualTo(ShipperState.PAUSED);
        assertThat(stateOf(lineage(OF_FIRST, live(FIRST, DIFFERENT)).judge())).isEqualTo(ShipperState.PAUSED);
        assertThat(stateOf(lineage(restored, live(NEXT, DIFFERENT)).judge(DRILL, 5)))
                .isEqualTo(ShipperState.PAUSED);

        var production = lineage(OF_FIRST, live(DRILL, DIFFERENT));
        assertThat(stateOf(production.judge(NEXT, 5))).isEqualTo(ShipperState.WRITING);
        assertThat(production.rivals(NEXT, Map.of())).extracting(Other::name).containsExactly(DRILL);
    }

    @Test
    void clusterThatACopyOfItsDisksHasDisplacedContinuesInAFork() {
        var displaced = new Lineage(ALL, List.of(live(FIRST, DIFFERENT)), OF_FIRST, URL, 1, true);
        assertThat(displaced.judge()).isEqualTo(new Admitted(FORKED, FIRST.id(), 100));
        var later = lineage(OF_FIRST, live(FIRST, DIFFERENT));
        assertThat(stateOf(later.judge(FORK, 5))).isEqualTo(ShipperState.WRITING);
        assertThat(later.rivals(FORK, Map.of())).extracting(Other::name).containsExactly(FIRST);
    }

    @Test
    void ofTwoNewClustersTheOneWithDataWinsAndElseTheOlderOne() {
        assertThat(stateOf(lineage(OF_FIRST, idle(RIVAL, DIFFERENT)).judge(FIRST, -1)))
                .isEqualTo(ShipperState.REFUSED);
        assertThat(stateOf(lineage(OF_FIRST, idle(RIVAL, DIFFERENT)).judge())).isEqualTo(ShipperState.REFUSED);
        assertThat(stateOf(lineage(OF_FIRST, idle(RIVAL, DIFFERENT)).judge(FIRST, 5)))
                .isEqualTo(ShipperState.WRITING);
        assertThat(stateOf(lineage(OF_FIRST, idle(FIRST, DIFFERENT)).judge(RIVAL, 5)))
                .isEqualTo(ShipperState.REFUSED);
    }

    @Test
    void emptyDirectoryIsAMissingMountUnlessTheUrlIsNew() {
        assertThat(stateOf(new Lineage(List.of(), List.of(), OF_FIRST, URL, 1, false).judge()))
                .isEqualTo(ShipperState.MISSING);
        // A chunk may have gone to the member's own disk before the next poll.
        assertThat(stateOf(new Lineage(List.of(), List.of(idle(FIRST, SAME)), OF_FIRST, URL, 1, false).judge()))
                .isEqualTo(ShipperState.MISSING);
        assertThat(new Lineage(List.of(), List.of(), OF_FIRST, URL + "2", 1, false).judge())
                .isEqualTo(new Admitted(NEW, "", -1));
    }
}
