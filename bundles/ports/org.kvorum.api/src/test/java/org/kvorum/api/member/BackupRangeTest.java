// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kvorum.api.backup.Moment;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.KeyRange;

final class BackupRangeTest {
    @Test
    void eachKindOfMomentSurvivesTheWire() {
        var moments = List.of(
                new Moment.Latest(),
                new Moment.Revision(7),
                new Moment.Index(9),
                new Moment.Time(Instant.EPOCH),
                new Moment.Time(Instant.parse("2026-03-01T10:00:00.123Z")));
        for (var moment : moments) {
            var request = new BackupRange(KeyRange.prefix(Bytes.utf8("a/")), 10, moment);

            assertThat(BackupRange.decode(request.encode())).isEqualTo(request);
        }
    }
}
