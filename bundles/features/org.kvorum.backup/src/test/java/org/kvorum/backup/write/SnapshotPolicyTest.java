// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.Timeline;
import org.kvorum.backup.format.Anchor;
import org.kvorum.backup.format.ChunkName;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.SnapshotName;
import org.kvorum.backup.format.StoredSnapshot;
import org.kvorum.backup.format.TimelineName;
import org.kvorum.settings.MemberSettings;

final class SnapshotPolicyTest {
    private static final Instant MADE = Instant.parse("2026-01-01T00:00:00Z");

    @ParameterizedTest
    @CsvSource({
        // database MiB, first index of the log after the snapshot at 10, its MiB, hours since the snapshot, reason
        "1, 11, 1, 0, ''",
        "1, 11, 1, 1, older than 1h",
        "1, 11, 1, -5, older than 1h",
        "1, 0, 0, 100, ''",
        "1, 0, 0, 168, older than 168h",
        "1, 11, 256, 0, log since the last snapshot has grown to 268 MB",
        "1000, 11, 256, 0, ''",
        "1000, 11, 1000, 0, log since the last snapshot has grown to 1.0 GB",
        "1, 12, 1, 0, gap"
    })
    void snapshotIsDueByTimeBySizeAndAfterAGap(long database, long first, int log, int hours, String reason) {
        var timeline = new TimelineName(MADE, 1, Timeline.Origin.NEW, "", 1, -1);
        var snapshot =
                new SnapshotName(new Position(10, 5, MADE), MADE, OptionalInt.empty(), database << 20, 1, false, "");
        var chunk =
                new ChunkName(first, new Anchor(20, 1, 1), new Position(20, 9, MADE), 1, log << 20, 1, "", false, "");
        var recent = new Contents(
                timeline,
                List.of(new StoredSnapshot(timeline, snapshot, 1, List.of())),
                first == 0 ? List.of() : List.of(chunk),
                List.of());
        var found = SnapshotPolicy.defect(recent, 10, "")
                .or(() -> SnapshotPolicy.reason(
                        recent,
                        MADE.plus(Duration.ofHours(hours)),
                        BackupOptions.of(MemberSettings.DEFAULTS, BackupOptions.SNAPSHOT_LOG_BYTES)));
        assertThat(found.isEmpty()).isEqualTo(reason.isEmpty());
        assertThat(found.orElse("")).contains(reason);
    }
}
