// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.backup.Timeline;
import org.kvorum.backup.format.Anchor;
import org.kvorum.backup.format.ChunkName;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.SnapshotName;
import org.kvorum.backup.format.StoredSnapshot;
import org.kvorum.backup.format.TimelineName;

final class PlannerTest {
    private static Contents timelineWithSnapshotAt(long revision) {
        var time = Instant.EPOCH.plusSeconds(revision);
        var name = new TimelineName(time, 1, Timeline.Origin.NEW, "", 1, -1);
        var snapshot =
                new SnapshotName(new Position(revision, revision, time), time, OptionalInt.empty(), 1, 1, false, "");
        return new Contents(name, List.of(new StoredSnapshot(name, snapshot, 1, List.of())), List.of(), List.of());
    }

    @Test
    void theAdviceNamesATimelineOnlyToCommandsThatTakeOne() {
        var timelines = List.of(timelineWithSnapshotAt(5), timelineWithSnapshotAt(9));
        var recoveryTarget = new RecoveryTarget.Revision(2);

        assertThat(new Planner(timelines, true).nearest(recoveryTarget))
                .contains("(--timeline 19700101T000005.000Z-", " --to-index 5)");
        assertThat(new Planner(timelines, false).without("other").nearest(recoveryTarget))
                .endsWith("(--to-revision 5)");
    }

    /** Returns a timeline with a snapshot at index 1, and one chunk for each later index, at these seconds. */
    private static Planner withClock(long... seconds) {
        var name = new TimelineName(Instant.EPOCH, 1, Timeline.Origin.NEW, "", 1, -1);
        var positions = IntStream.range(0, seconds.length)
                .mapToObj(i -> new Position(i + 1, i + 1, Instant.ofEpochSecond(seconds[i])))
                .toList();
        var snapshot = new SnapshotName(positions.get(0), Instant.EPOCH, OptionalInt.empty(), 1, 1, false, "");
        var chunks = positions.stream()
                .skip(1)
                .map(at -> new ChunkName(at.index(), new Anchor(at.index(), 1, 1), at, 1, 1, 1, "", false, ""))
                .toList();
        return new Planner(
                List.of(new Contents(
                        name, List.of(new StoredSnapshot(name, snapshot, 1, List.of())), chunks, List.of())),
                true);
    }

    private static RecoveryTarget second(long second) {
        return new RecoveryTarget.Time(Instant.ofEpochSecond(second));
    }

    @Test
    void timeAfterTheEndIsRefused() throws BackupException {
        var planner = withClock(10, 20, 30);
        assertThat(planner.route(second(25)).end().index()).isEqualTo(3);
        assertThat(planner.route(second(30)).end().index()).isEqualTo(3);
        assertThatThrownBy(() -> planner.route(second(31))).hasMessageContainingAll("it ends earlier", "--to-index 3");
    }

    @Test
    void timeThatTheClockHasPassedTwiceIsRefused() throws BackupException {
        var ahead = withClock(10, 20, 3600, 40, 50);
        assertThat(ahead.route(second(15)).end().index()).isEqualTo(2);
        assertThatThrownBy(() -> ahead.route(second(45)))
                .hasMessageContainingAll("is ambiguous", "--to-index 2)", "--to-index 4)");
        assertThatThrownBy(() -> ahead.route(second(60)))
                .hasMessageContainingAll("is ambiguous", "--to-index 2)", "--to-index 5)");
        assertThat(ahead.route(new RecoveryTarget.Index(4)).end().index()).isEqualTo(4);

        var behind = withClock(100, 110, 5, 130, 140);
        assertThatThrownBy(() -> behind.route(second(105))).hasMessageContaining("is ambiguous");
        assertThat(behind.route(second(135)).end().index()).isEqualTo(5);
    }
}
