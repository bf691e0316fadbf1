// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.Timeline;
import org.kvorum.backup.format.SnapshotName;
import org.kvorum.backup.format.StoredSnapshot;
import org.kvorum.backup.format.TimelineName;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;

final class RetentionPolicyTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final TimelineName TIMELINE = new TimelineName(START, 1, Timeline.Origin.NEW, "", 1, -1);
    private static final BackupOptions DEFAULTS =
            BackupOptions.of(MemberSettings.DEFAULTS, BackupOptions.SNAPSHOT_LOG_BYTES);
    private static final BackupOptions VERIFYING = BackupOptions.of(
            MemberSettings.DEFAULTS.with(Setting.BACKUP_VERIFY_INTERVAL, Duration.ofDays(1)),
            BackupOptions.SNAPSHOT_LOG_BYTES);

    private static Instant at(long minute) {
        return START.plus(Duration.ofMinutes(minute));
    }

    private static StoredSnapshot snapshot(long minute, String... marks) {
        var name = new SnapshotName(
                new Position(minute, minute, at(minute)), at(minute), OptionalInt.empty(), 1, 1, false, "");
        return new StoredSnapshot(TIMELINE, name, 1, List.of(marks));
    }

    private static List<Long> obsolete(
            List<StoredSnapshot> snapshots, long minute, BackupOptions options, boolean linked) {
        return new RetentionPolicy(snapshots, at(minute), options)
                .obsolete((from, to) -> linked).stream()
                        .map(snapshot -> snapshot.at().index())
                        .toList();
    }

    @Test
    void keepsHoursForADayThenDaysForAWeekThenWeeksForAMonth() {
        var snapshots = new ArrayList<StoredSnapshot>();
        long end = Duration.ofDays(60).toMinutes();
        for (long minute = 0; minute <= end; minute += 60) {
            snapshots.add(snapshot(minute));
            snapshots.removeAll(
                    new RetentionPolicy(List.copyOf(snapshots), at(minute), DEFAULTS).obsolete((from, to) -> true));
        }
        var hours = snapshots.stream()
                .map(snapshot -> (end - snapshot.at().index()) / 60)
                .toList();
        assertThat(hours)
                .startsWith(600L, 432L, 264L, 168L, 144L, 120L, 96L, 72L, 48L, 25L, 24L, 23L)
                .hasSize(9 + 26);
    }

    @Test
    void neverDeletesTheLastSnapshotsOfAClusterThatWasOffForYears() {
        var snapshots = List.of(
                snapshot(0), snapshot(60), snapshot(120), snapshot(180), snapshot(240, StoredSnapshot.EXCLUDED));
        assertThat(obsolete(snapshots, 2_000_000, DEFAULTS, true)).containsExactly(0L);
    }

    @Test
    void deletesNothingThatARunningRestoreMayHaveChosen() {
        var snapshots = LongStream.range(0, 12).mapToObj(i -> snapshot(5 * i)).toList();
        assertThat(obsolete(snapshots, 60, DEFAULTS, true)).isEmpty();
        assertThat(obsolete(snapshots, 85, DEFAULTS, true)).containsExactly(5L, 10L);
    }

    private static StoredSnapshot madeAt(long index, long minute) {
        var name = new SnapshotName(
                new Position(index, index, at(minute)), at(minute), OptionalInt.empty(), 1, 1, false, "");
        return new StoredSnapshot(TIMELINE, name, 1, List.of());
    }

    @Test
    void snapshotFromAWrongClockIsAsYoungAsTheNextOne() {
        var ahead = List.of(snapshot(0), madeAt(60, 1_000_000), snapshot(120), snapshot(9_990));
        assertThat(new RetentionPolicy(ahead, at(10_000), DEFAULTS).base()).contains(snapshot(120));
        var behind = List.of(snapshot(0), madeAt(9_900, -1_000_000), snapshot(9_990));
        assertThat(new RetentionPolicy(behind, at(10_000), DEFAULTS).base()).contains(snapshot(0));
    }

    @Test
    void keepsTheSnapshotAfterAGap() {
        var snapshots = LongStream.range(0, 12).mapToObj(i -> snapshot(5 * i)).toList();
        assertThat(obsolete(snapshots, 300, DEFAULTS, false)).isEmpty();
    }

    @Test
    void keepsTheLogSinceTheLastVerification() {
        var verified = snapshot(60, StoredSnapshot.verifiedAt(at(61)));
        var snapshots = List.of(snapshot(0), verified, snapshot(120), snapshot(180));
        assertThat(new RetentionPolicy(snapshots, at(10_000), DEFAULTS).base()).contains(snapshot(180));
        assertThat(new RetentionPolicy(snapshots, at(10_000), VERIFYING).base()).contains(verified);
        assertThat(new RetentionPolicy(List.of(snapshot(0), snapshot(60)), at(10_000), VERIFYING).base())
                .isEmpty();
    }
}
