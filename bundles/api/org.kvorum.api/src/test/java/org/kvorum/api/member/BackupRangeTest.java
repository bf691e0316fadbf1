// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

final class BackupRangeTest {
    @Test
    void eachKindOfRecoveryTargetSurvivesTheWire() {
        var recoveryTargets = List.of(
                new RecoveryTarget.Latest(),
                new RecoveryTarget.Revision(7),
                new RecoveryTarget.Index(9),
                new RecoveryTarget.Time(Instant.EPOCH),
                new RecoveryTarget.Time(Instant.parse("2026-03-01T10:00:00.123Z")));
        for (var recoveryTarget : recoveryTargets) {
            var request = new BackupRange(KeyRange.prefix(Bytes.utf8("a/")), 10, recoveryTarget);

            assertThat(BackupRange.decode(request.encode())).isEqualTo(request);
        }
    }
}
