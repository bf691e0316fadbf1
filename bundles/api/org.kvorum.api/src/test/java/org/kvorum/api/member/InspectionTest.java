// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kvorum.api.kv.PrefixSize;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;

final class InspectionTest {
    @Test
    void everyFieldSurvivesTheWire() {
        var inspection = new Inspection(
                Instant.ofEpochMilli(1_234),
                true,
                Optional.of(new MemberFault(true, "a checksum differs")),
                17,
                3,
                List.of(new MemberInfo(-2, "m1", List.of("p1", "p2"), List.of("c1"), true)),
                new RepairStatus(
                        true,
                        Map.of(-2L, RepairReport.withoutData(RepairReport.State.BACKOFF, "for 15s", true, 0)),
                        List.of("/d/quarantine/1")),
                new SpaceStatus(
                        List.of(new SpaceStatus.Forecast(SpaceStatus.Limit.DISK, 5, SpaceStatus.Forecast.NEVER)),
                        List.of(new PrefixSize(Bytes.utf8("/a/"), 7, 3)),
                        new SpaceStatus.DiskUsage(21, 22, 23)),
                new BackupStatus(
                        "s3://bucket",
                        "line",
                        true,
                        Duration.ofMillis(1_500),
                        Optional.of(Instant.ofEpochMilli(1_000)),
                        Optional.of(Instant.ofEpochMilli(500)),
                        List.of("one", "two"),
                        "gap"),
                List.of(new MemberEvent(Instant.ofEpochMilli(99), MemberEvent.REPAIR, "defragment", "it pays", true)),
                2,
                Optional.empty(),
                Optional.empty(),
                Optional.of(new KvorumBuild("1.2.3", "1a2b3c4d")),
                List.of(MemberHealth.unmeasured(1, 2, 3)));

        assertThat(Inspection.decode(inspection.encode())).isEqualTo(inspection);
    }

    @Test
    void aStateOfALaterVersionIsLeftOut() {
        var response = new WireWriter(32)
                .message(
                        6,
                        repairs -> repairs.bool(1, true)
                                .message(2, entry -> entry.message(2, report -> report.varint(2, 99))))
                .toBytes();

        assertThat(Inspection.decode(response).repairs()).isEqualTo(new RepairStatus(true, Map.of(), List.of()));
    }

    @Test
    void aPeerOfALaterVersionIsNotTakenForHealthy() {
        var response = new WireWriter(32)
                .message(11, report -> report.varint(2, 99).varint(17, 99))
                .toBytes();

        var report = Inspection.decode(response).report().orElseThrow();
        assertThat(report.state()).isEqualTo(RepairReport.State.STALLED);
        assertThat(report.maintenance().defragmentation()).isEqualTo(MaintenanceStatus.Defragmentation.ACTIVE);
    }

    @Test
    void aNewerOrIncompleteStatusOfAPeerIsUnknown() {
        for (var state : RepairReport.State.values()) {
            var status =
                    Inspection.forPeers(Optional.empty(), Optional.of(RepairReport.withoutData(state, "", true, 0)));
            var valid = status.encode();
            var invalid = new ArrayList<>(List.of(
                    Bytes.utf8("<html>"),
                    valid.concat(new WireWriter(8).varint(14, 2).toBytes()),
                    valid.concat(new WireWriter(8)
                            .message(11, report -> report.varint(2, 99))
                            .toBytes())));
            for (int length = 0; length < valid.length(); length++) {
                invalid.add(valid.slice(0, length));
            }

            assertThat(Inspection.decodeFromPeer(valid)).isEqualTo(status);
            for (var response : invalid) {
                var report = Inspection.decodeFromPeer(response).report().orElseThrow();
                assertThat(report.state()).isEqualTo(RepairReport.State.STALLED);
                assertThat(report.blank()).isFalse();
                assertThat(report.detail()).startsWith("its status is unknown: ");
            }
        }
    }
}
