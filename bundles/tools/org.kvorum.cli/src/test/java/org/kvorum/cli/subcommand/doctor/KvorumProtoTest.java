// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.TextFormat;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.kv.PrefixSize;
import org.kvorum.api.member.BackupRange;
import org.kvorum.api.member.BackupStatus;
import org.kvorum.api.member.DataSummary;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.KvorumBuild;
import org.kvorum.api.member.MaintenanceStatus;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.api.member.MemberFault;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairStatus;
import org.kvorum.api.member.Replacement;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.api.member.SpaceStatus;
import org.kvorum.api.member.StepProgress;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.embed.KvorumConfig;
import org.kvorum.embed.KvorumServer;
import org.kvorum.proto.etcdserverpb.KVGrpc;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.kvorumpb.InspectRequest;
import org.kvorum.proto.kvorumpb.InspectResponse;
import org.kvorum.proto.kvorumpb.MemberGrpc;
import org.kvorum.proto.kvorumpb.RangeBackupRequest;
import org.kvorum.proto.kvorumpb.RevisionTimesRequest;
import org.kvorum.proto.kvorumpb.RevisionTimesResponse;

/** Compares the hand-written codecs, and a real member, with the code that is generated from kvorum.proto. */
final class KvorumProtoTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final MemberInfo MEMBER = new MemberInfo(2, "m", List.of("p1", "p2"), List.of("c"), true);
    private static final String MEMBER_TEXT =
            "{ID: 2 name: 'm' peerURLs: ['p1', 'p2'] clientURLs: 'c' isLearner: true}";
    private static final String REPORT_TEXT = """
            approved: 40 request {token: 41 name: 'm3' cluster_id: 42 member_id: 43 last_index: 44 applied_index: 45
                                  keys: 46 revision: 47 last_write_from_us: 48 last_write_to_us: 49}
            member_id: 18446744073709551615 state: BACKOFF detail: 'd' term: 2 applied_index: 3 revision: 4
            db_size_in_use_bytes: 5 cluster_id: 6 forced_out: 10 defragmentation: WAITING
            snapshot_received_bytes: 13 snapshot_size_bytes: 14 step_error: 'e'
            replacements {key: 8 value {voter: true repairs: 12 time_seconds: 9}} pending_replacements
            """ + MEMBER_TEXT;
    private static final List<String> FLAGS = List.of("blank", "exact", "leader", "confirmed", "has_free_space");

    @Test
    void generatedStubsCallAMember(@TempDir Path directory) throws Exception {
        var config = KvorumConfig.in(directory.resolve("data"))
                .engine("memory")
                .flag("backup-to", directory.resolve("backup").toUri().toString());
        try (var server = KvorumServer.start(config)) {
            var channel = NettyChannelBuilder.forTarget(server.clientEndpoint().getAuthority())
                    .usePlaintext()
                    .build();
            try {
                var stub = MemberGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
                var header = KVGrpc.newBlockingStub(channel)
                        .put(PutRequest.newBuilder().setKey(KEY).setValue(KEY).build())
                        .getHeader();

                var inspected = stub.inspect(InspectRequest.getDefaultInstance());
                assertThat(inspected.getJoined()).isTrue();
                assertThat(Inspection.decode(Bytes.wrap(inspected.toByteArray()))
                                .build()
                                .orElseThrow()
                                .version())
                        .matches("\\d+\\.\\d+\\.\\d+.*");
                assertThat(inspected.getMembers(0).getID()).isEqualTo(header.getMemberId());
                assertThat(inspected.getStatus().getRevision()).isEqualTo(header.getRevision());
                assertThat(inspected.getBackup().getTarget()).startsWith("file:");

                var times = stub.revisionTimes(RevisionTimesRequest.getDefaultInstance());
                assertThat(times.getSpansList()).last().matches(span -> span.getLastRevision() == header.getRevision());

                while (inspected.getBackup().getLastSnapshotMs() == 0) {
                    inspected = stub.inspect(InspectRequest.getDefaultInstance());
                }
                var range = RangeBackupRequest.newBuilder().setKey(KEY).build();
                var page = stub.rangeBackup(range);
                while (page.getKvsCount() == 0) {
                    page = stub.rangeBackup(range);
                }
                assertThat(page.getKvs(0).getValue()).isEqualTo(KEY);
                assertThatThrownBy(() -> stub.rangeBackup(RangeBackupRequest.getDefaultInstance()))
                        .hasMessageContaining("key is not provided");
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void everyFieldForClientsHasItsNumber() throws Exception {
        var inspection = new Inspection(
                Instant.ofEpochMilli(1),
                true,
                Optional.of(new MemberFault(true, "r")),
                17,
                3,
                List.of(MEMBER),
                new RepairStatus(true, Map.of(3L, report("blank", 0)), List.of("q")),
                new SpaceStatus(
                        List.of(new SpaceStatus.Forecast(SpaceStatus.Limit.DISK, 5, 6)),
                        List.of(new PrefixSize(Bytes.utf8("/a/"), 7, 3)),
                        new SpaceStatus.DiskUsage(21, 22, 23)),
                new BackupStatus(
                        "t",
                        "l",
                        true,
                        Duration.ofMillis(15),
                        Optional.of(Instant.ofEpochMilli(16)),
                        Optional.of(Instant.ofEpochMilli(18)),
                        List.of("p"),
                        "g"),
                List.of(new MemberEvent(Instant.ofEpochMilli(99), "k", "a", "t", true)),
                4,
                Optional.empty(),
                Optional.empty(),
                Optional.of(new KvorumBuild("v", "c")),
                List.of(
                        new MemberHealth(
                                1,
                                2,
                                3,
                                4,
                                -1,
                                true,
                                false,
                                8,
                                18,
                                new MemberHealth.Progress(9, 10, 11, 12, 13, 14, 15),
                                Map.of(16L, new MemberHealth.Link(MemberHealth.Quality.LOSSY, 17)),
                                Optional.empty()),
                        new MemberHealth(
                                0,
                                0,
                                0,
                                0,
                                0,
                                false,
                                true,
                                0,
                                0,
                                MemberHealth.Progress.UNKNOWN,
                                Map.of(),
                                Optional.of(report("blank", 0)))));

        assertSame(inspection, """
                time_ms: 1 joined: true fault {corrupt: true reason: 'r'} last_index: 17 members %s max_learners: 4
                last_term: 3
                repairs {enabled: true reports {key: 3 value {%s blank: true}} quarantined: 'q'}
                events {time_ms: 99 kind: 'k' action: 'a' text: 't' warning: true} build {version: 'v' commit: 'c'}
                space {forecasts {limit: DISK free_bytes: 5 seconds_until_full: 6}
                       prefixes {prefix: '/a/' size_bytes: 7 history_bytes: 3}
                       disk_database_bytes: 21 disk_wal_bytes: 22 disk_other_bytes: 23}
                backup {target: 't' timeline: 'l' writing: true lag_ms: 15 last_snapshot_ms: 16
                        last_verification_ms: 18 problems: 'p' recent_gap: 'g'}
                health {member_id: 1 cluster_id: 2 term: 3 leader: 4 leader_priority: -1 deferring: true elections: 8
                        last_index: 9 commit_index: 10 lag_ms: 11 commit_wait_ms: 12 write_ms: 13 slow_ms: 14
                        election_timeout_ms: 15 transfers: 18 links {key: 16 value {quality: LOSSY round_trip_ms: 17}}}
                health {busy: true repair {%s blank: true} repair_level: 1}
                """.formatted(MEMBER_TEXT, REPORT_TEXT, REPORT_TEXT));
    }

    @Test
    void everyFieldForPeersHasItsNumber() throws Exception {
        var status = new MemberStatus(1, 2, 3, 4, true, 5, 6, 7, "3.7.0", "3.6.0", 8, 9, -1, List.of(), 10);
        for (var flag : FLAGS) {
            assertSame(Inspection.forPeers(Optional.of(status), Optional.of(report(flag, 7))), """
                    status {member_id: 1 cluster_id: 2 term: 3 leader: 4 learner: true committed_index: 5
                            applied_index: 6 revision: 7 cluster_version: '3.7.0' storage_version: '3.6.0'
                            db_size_bytes: 8 db_size_in_use_bytes: 9 quota_bytes: -1 leader_priority: 10}
                    report {%s token_checksum: 7 %s: true} repairs {} space {} backup {}
                    build {version: '%s' commit: '%s'}
                    """.formatted(
                            REPORT_TEXT, flag, KvorumBuild.CURRENT.version(), KvorumBuild.CURRENT.commit()));
        }
    }

    @Test
    void clientsDoNotGetTheChecksumOfTheClusterToken() {
        var repairs = new RepairStatus(true, Map.of(3L, report("blank", 7)), List.of());
        var inspection = new Inspection(
                Instant.EPOCH,
                true,
                Optional.empty(),
                0,
                0,
                List.of(),
                repairs,
                SpaceStatus.UNKNOWN,
                BackupStatus.OFF,
                List.of(),
                0,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of());

        assertThat(Inspection.decode(inspection.encode()).repairs().reports()).containsEntry(3L, report("blank", 0));
    }

    @Test
    void enumsHaveTheSameOrder() {
        assertOrder(InspectResponse.Report.State.getDescriptor(), RepairReport.State.values());
        assertOrder(InspectResponse.Report.Defragmentation.getDescriptor(), MaintenanceStatus.Defragmentation.values());
        assertOrder(InspectResponse.Link.Quality.getDescriptor(), MemberHealth.Quality.values());
        assertOrder(InspectResponse.Forecast.Limit.getDescriptor(), SpaceStatus.Limit.values());
    }

    @Test
    void theOtherMessagesHaveTheirNumbers() throws Exception {
        var times = new RevisionTimes(List.of(new RevisionTimes.Span(1, 20, 23)), List.of(new RevisionTimes.Gap(4, 5)));
        assertThat(RevisionTimesResponse.parseFrom(times.encode().toByteArray()))
                .isEqualTo(TextFormat.parse(
                        "spans {last_revision: 1 from_us: 20 length_us: 3} gaps {from_us: 4 to_us: 5}",
                        RevisionTimesResponse.class));

        var targets = Map.of(
                "",
                new RecoveryTarget.Latest(),
                "revision: 0",
                new RecoveryTarget.Revision(0),
                "time_ms: 5",
                new RecoveryTarget.Time(Instant.ofEpochMilli(5)),
                "index: 6",
                new RecoveryTarget.Index(6));
        for (var target : targets.entrySet()) {
            var request =
                    TextFormat.parse("key: 'a' range_end: 'b' limit: 3 " + target.getKey(), RangeBackupRequest.class);
            assertThat(BackupRange.decode(Bytes.wrap(request.toByteArray())))
                    .isEqualTo(new BackupRange(new KeyRange(Bytes.utf8("a"), Bytes.utf8("b")), 3, target.getValue()));
        }
    }

    /** Returns the report of {@link #REPORT_TEXT}, in which only one of the {@link #FLAGS} is set. */
    private static RepairReport report(String flag, long token) {
        return new RepairReport(
                -1,
                RepairReport.State.BACKOFF,
                "d",
                2,
                flag.equals("blank"),
                new RepairReport.Data(3, 4, flag.equals("exact"), 5),
                flag.equals("leader"),
                flag.equals("confirmed"),
                new RepairReport.Cluster(
                        6,
                        token,
                        List.of(MEMBER),
                        Map.of(8L, new Replacement(true, 12, Instant.ofEpochSecond(9))),
                        Set.of(10L),
                        Set.of(40L)),
                new MaintenanceStatus(MaintenanceStatus.Defragmentation.WAITING, flag.equals("has_free_space")),
                new StepProgress(13, 14, "e"),
                Optional.of(new RepairReport.Request(
                        41, "m3", new DataSummary(42, 43, 44, 45, 46, new RevisionTimes.Span(47, 48, 49)))));
    }

    private static void assertSame(Inspection inspection, String text) throws Exception {
        var generated = TextFormat.parse(text + "feature_level: 1", InspectResponse.class);
        assertThat(InspectResponse.parseFrom(inspection.encode().toByteArray())).isEqualTo(generated);
        assertThat(Inspection.decode(Bytes.wrap(generated.toByteArray()))).isEqualTo(inspection);
    }

    private static void assertOrder(EnumDescriptor generated, Enum<?>[] constants) {
        assertThat(generated.getValues()).hasSize(constants.length + 1);
        for (int i = 0; i < constants.length; i++) {
            assertThat(generated.findValueByNumber(i + 1).getName()).isEqualTo(constants[i].name());
        }
    }
}
