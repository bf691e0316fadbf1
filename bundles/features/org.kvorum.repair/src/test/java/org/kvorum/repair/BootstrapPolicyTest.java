// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.member.MaintenanceStatus;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.member.StepProgress;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerObservation;

/**
 * The decisions about a bootstrap and {@code --restore-if-empty}, of an empty one of the initial members m1, m2 and m3.
 */
final class BootstrapPolicyTest {
    private static final InitialCluster INITIAL_MEMBERS =
            new InitialCluster(77, List.of(initialMember(2), initialMember(1), initialMember(3)));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    FOUND   | self      | expecting | expecting | Restore
                    FOUND   | self      | blank     | blank     | Restore
                    FOUND   | expecting | self      | expecting | waiting for m1 to restore it
                    FOUND   | blank     | self      | expecting | waiting for m1 to restore it
                    FOUND   | self      | expecting | silent    | waiting for m3
                    FOUND   | self      | expecting | data      | left to the repair
                    FOUND   | self      | expecting | corrupt   | left to the repair
                    FOUND   | self      | bootstrap  | blank     | but http://m2 is bootstrapping
                    FOUND   | self      | blank     | etcd      | but http://m3 is bootstrapping
                    UNKNOWN | self      | blank     | blank     | FindBackup
                    UNKNOWN | self      | blank     | silent    | waiting for m3
                    UNKNOWN | self      | data      | data      | left to the repair
                    NONE    | self      | blank     | blank     | Convince[term=1, clusterId=79]
                    NONE    | blank     | self      | blank     | waiting for m1 to choose the cluster ID
                    NONE    | announces | self      | blank     | Convince[term=1, clusterId=99]
                    NONE    | self      | announces | blank     | Convince[term=1, clusterId=99]
                    NONE    | self      | blank     | etcd      | Convince[term=1, clusterId=77]
                    NONE    | self      | announces | etcd      | members of different clusters (4d and 63)
                    NONE    | self      | blank     | expecting | see the log output of http://m3
                    NONE    | expecting | self      | blank     | see the log output of http://m1
                    """)
    void decides(RecoveryInput.Backup backup, String first, String second, String third, String expected) {
        assertThat(decide(backup, List.of(first, second, third), false)).contains(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | etcd     | blank    | Convince[term=1, clusterId=77]
            false | silent   | silent   | waiting for m2
            false | blank    | corrupt  | left to the repair
            false | knows m1 | silent   | left to the repair
            true  | added m1 | silent   | AsConfigured
            true  | added m1 | knows m1 | left to the repair
            true  | etcd     | silent   | left to the repair
            true  | silent   | silent   | left to the repair
            """)
    void startsWithoutARepairOnlyIfItsIdIsUnused(boolean joins, String second, String third, String expected) {
        assertThat(decide(RecoveryInput.Backup.NONE, List.of("self", second, third), joins))
                .contains(expected);
    }

    /** m1 runs alone as cluster 77. The upper half of an ID comes from the flags. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            knows m1 | true  | 77          | true
            knows m1 | true  | 78          | true
            added m1 | true  | 77          | false
            knows m4 | true  | 77          | false
            knows m1 | true  | 0x100000000 | false
            knows m1 | false | 77          | false
            etcd     | true  | 77          | false
            """)
    void onlyAQuorumWithTheSameTokenRefutesABootstrap(String kind, boolean quorum, long clusterId, boolean refuted) {
        var urls = initialMember(2).peerUrls();
        var list = new PeerClient.MemberList(
                clusterId, peer(urls, kind).orElseThrow().members());
        var own = initialMember(1);
        assertThat(new PeerObservation(urls, null, list, quorum)
                        .refutes(new InitialCluster(77, List.of(own)), own.name(), own.peerUrls()))
                .isEqualTo(refuted);
    }

    private static String decide(RecoveryInput.Backup backup, List<String> kinds, boolean joins) {
        var own = initialMember(kinds.indexOf("self") + 1);
        var peers = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> peer(initialMember(number).peerUrls(), kinds.get(number - 1)))
                .flatMap(Optional::stream)
                .toList();

        var step = BootstrapPolicy.decide(new RecoveryInput(
                new RecoveryInput.Self(
                        own.name(),
                        own.peerUrls(),
                        new Flags(INITIAL_MEMBERS, 1, false, joins, false, true),
                        true,
                        List.of(),
                        1,
                        null,
                        new RecoveryInput.Data(
                                0,
                                0,
                                false,
                                Long.MAX_VALUE,
                                RepairState.NONE,
                                RecoveryInput.Files.NONE,
                                LogDigest.NONE,
                                List.of())),
                new RecoveryInput.Progress(new Phase.Waiting(), 0, 1, 9, null, backup),
                INITIAL_MEMBERS,
                List.of(),
                peers,
                Map.of(),
                Instant.EPOCH,
                Duration.ofMinutes(1)));

        return step.map(RecoveryStep::toString).orElse("left to the repair");
    }

    private static Optional<PeerObservation> peer(List<String> urls, String kind) {
        var list = new PeerClient.MemberList(INITIAL_MEMBERS.clusterId(), INITIAL_MEMBERS.members());
        var running = new RepairReport(
                9,
                State.HEALTHY,
                "",
                2,
                false,
                RepairReport.Data.NONE,
                false,
                false,
                RepairReport.Cluster.of(77),
                MaintenanceStatus.NONE,
                StepProgress.NONE,
                Optional.empty());
        return switch (kind) {
            case "blank" -> idle(urls, State.EMPTY, true);
            case "expecting" -> idle(urls, State.EMPTY, false);
            case "bootstrap" -> idle(urls, State.BOOTSTRAP, true);
            case "announces" ->
                Optional.of(new PeerObservation(
                        urls,
                        new RepairReport(
                                0,
                                State.BOOTSTRAP,
                                "",
                                0,
                                true,
                                RepairReport.Data.NONE,
                                false,
                                false,
                                RepairReport.Cluster.of(99),
                                MaintenanceStatus.NONE,
                                StepProgress.NONE,
                                Optional.empty()),
                        null,
                        false));
            case "corrupt" -> idle(urls, State.CORRUPT, false);
            case "data" -> Optional.of(new PeerObservation(urls, running, list, false));
            case "etcd" -> Optional.of(new PeerObservation(urls, null, list, false));
            case "knows m1" -> listing(urls, "m1", List.of("http://m1:2379"));
            case "knows m4" -> listing(urls, "m4", List.of("http://m1:2379"));
            case "added m1" -> listing(urls, "", List.of());
            default -> Optional.empty();
        };
    }

    private static Optional<PeerObservation> listing(List<String> urls, String name, List<String> clientUrls) {
        var first = new MemberInfo(1, name, initialMember(1).peerUrls(), clientUrls, false);
        var list = new PeerClient.MemberList(77, List.of(first, initialMember(2), initialMember(3)));
        return Optional.of(new PeerObservation(urls, null, list, false));
    }

    private static Optional<PeerObservation> idle(List<String> urls, State state, boolean blank) {
        return Optional.of(new PeerObservation(urls, RepairReport.withoutData(state, "", blank, 0), null, false));
    }

    private static MemberInfo initialMember(int number) {
        return new MemberInfo(number, "m" + number, List.of("http://m" + number), List.of(), false);
    }
}
