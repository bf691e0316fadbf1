// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.api.env.CpuDelays.Cause;
import org.kvorum.api.kv.PrefixSize;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.api.member.MemberFault;
import org.kvorum.api.member.MemberHealth.Quality;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.member.SpaceStatus;
import org.kvorum.api.member.SpaceStatus.DiskUsage;
import org.kvorum.api.member.SpaceStatus.Forecast;
import org.kvorum.api.member.SpaceStatus.Limit;
import org.kvorum.bytes.Bytes;

final class DiagnosisTest {
    private static final Optional<MemberFault> CORRUPTION = Optional.of(new MemberFault(true, "a checksum differs"));
    private static final Optional<MemberFault> STALL = Optional.of(new MemberFault(false, "a sync takes 9s"));

    private static Scene three() {
        return new Scene(3);
    }

    /**
     * Returns a row.
     *
     * @param expected the verdict and the tolerated failures; then severity, topic and place of each finding
     * @param words occur in the summary or in a finding
     */
    private static Arguments row(String name, Scene scene, String expected, String words) {
        return Arguments.of(Named.of(name, scene), expected, words);
    }

    private static SpaceStatus forecast(Limit limit, long freeBytes, long seconds) {
        return new SpaceStatus(
                List.of(new Forecast(limit, freeBytes, seconds)),
                List.of(new PrefixSize(Bytes.utf8("/events/"), 900_000, 800_000)),
                DiskUsage.UNKNOWN);
    }

    private static Scene fullDisk(DiskUsage usage) {
        return three().with(
                        2, m -> m.space = new SpaceStatus(List.of(new Forecast(Limit.DISK, 0, 0)), List.of(), usage));
    }

    private static Scene loopback() {
        return three().advertising("https://127.0.0.1:2379");
    }

    static Stream<Arguments> members() {
        return Stream.of(
                row("three", three(), "HEALTHY 1", "Failure tolerance: 1 ("),
                row("five", new Scene(5), "HEALTHY 2", "5 of 5 voters available, quorum is 3"),
                row(
                        "one of three down",
                        three().down(3).all(m -> m.kvorum = false),
                        "DEGRADED 0; WARNING MEMBER m3",
                        "member remove 3"),
                row("one of five down", new Scene(5).down(2), "DEGRADED 1; WARNING MEMBER m2", "connection refused"),
                row(
                        "hidden from the observer",
                        three().hidden(1),
                        "DEGRADED 1; WARNING ACCESS m1",
                        "Its peers can reach it"),
                row("loopback", loopback(), "HEALTHY 1", "3 of 3 voters available"),
                row("loopback, IPv6", three().advertising("https://[::1]:2379"), "HEALTHY 1", "is healthy"),
                row("loopback, one down", loopback().down(3), "DEGRADED 0; WARNING MEMBER m3", "no peer connection"),
                row(
                        "loopback, one lags",
                        loopback().with(3, m -> m.lagMillis = 5000),
                        "DEGRADED 0; WARNING LAG m3",
                        "lag"),
                row(
                        "loopback, no report",
                        loopback().with(3, m -> m.kvorum = false),
                        "DEGRADED 1; WARNING ACCESS m3",
                        "loopback"),
                row(
                        "loopback, no leader",
                        loopback().with(3, m -> m.leader = 0),
                        "DEGRADED 1; WARNING ACCESS m3",
                        "loopback"),
                row(
                        "loopback, hashes",
                        loopback().hash(1, 7, 0),
                        "DEGRADED 1; WARNING ACCESS m2; WARNING ACCESS m3",
                        "loopback"),
                row(
                        "one URL for all",
                        three().advertising("http://m1"),
                        "DEGRADED 1; WARNING ACCESS m2; WARNING ACCESS m3",
                        "a different server"),
                row("not asked", three().unasked(2), "HEALTHY 1; NOTE ACCESS m2", "cannot be examined from here"),
                row(
                        "a leader proves a majority",
                        three().hidden(2, 3).all(m -> m.metrics = false),
                        "DEGRADED 0; WARNING MEMBER m2; WARNING MEMBER m3; NOTE ACCESS m1",
                        "does not serve /metrics"),
                row(
                        "the leader has not noticed yet",
                        three().down(2, 3),
                        "UNAVAILABLE 0; CRITICAL QUORUM; WARNING MEMBER m2; WARNING MEMBER m3",
                        "There is a leader"),
                row("an election", three().leaderless(), "UNAVAILABLE 0; CRITICAL QUORUM", "there is no leader"),
                row(
                        "a hidden majority",
                        three().hidden(2, 3).leaderless(),
                        "UNAVAILABLE 0; CRITICAL QUORUM; WARNING ACCESS m2; WARNING ACCESS m3",
                        "A quorum of voters is reachable"),
                row(
                        "the majority is lost",
                        three().down(1, 2).leaderless(),
                        "QUORUM_LOST 0; CRITICAL QUORUM; WARNING MEMBER m1; WARNING MEMBER m2",
                        "the most recent data is m3"),
                row(
                        "a learner is no part of a majority",
                        three().with(4, m -> m.learner = true)
                                .down(1, 2)
                                .leaderless()
                                .all(m -> m.kvorum = false),
                        "QUORUM_LOST 0; CRITICAL QUORUM; WARNING MEMBER m1; WARNING MEMBER m2",
                        "(1 of 3 voters available"),
                row(
                        "nobody answers",
                        new Scene(1).down(1),
                        "UNKNOWN 0; CRITICAL ACCESS http://m1",
                        "Check --endpoints"),
                row("a wrong endpoint", three().failing("old:2379"), "DEGRADED 1; WARNING ACCESS old:2379", "refused"),
                row(
                        "cut off",
                        three().with(3, m -> m.leader = 0),
                        "DEGRADED 0; WARNING NETWORK m3",
                        "It has no leader"),
                row(
                        "two leaders",
                        three().with(3, m -> m.leader = 3),
                        "DEGRADED 1; CRITICAL QUORUM",
                        "leaders: m1, m3"),
                row(
                        "stalled",
                        three().with(2, m -> m.fault = STALL),
                        "DEGRADED 0; WARNING MEMBER m2",
                        "a sync takes 9s"),
                row(
                        "behind",
                        three().with(2, m -> m.applied = 99).all(m -> m.kvorum = false),
                        "DEGRADED 0; WARNING LAG m2",
                        "applied index 99, commit index 100"),
                row(
                        "only pages of one",
                        three().with(2, m -> m.refusal = "no user"),
                        "HEALTHY 1; NOTE ACCESS m2",
                        "no user"),
                row(
                        "only pages of all",
                        three().all(m -> m.refusal = "no user"),
                        "DEGRADED 1; WARNING ACCESS m1; WARNING ACCESS m2; WARNING ACCESS m3",
                        "--user"));
    }

    static Stream<Arguments> dataAndRepairs() {
        return Stream.of(
                row(
                        "corrupt",
                        three().with(2, m -> m.fault = CORRUPTION),
                        "DEGRADED 0; CRITICAL DATA m2",
                        "a checksum differs"),
                row("CORRUPT", three().alarm(2, 2), "UNAVAILABLE 0; CRITICAL DATA; CRITICAL DATA m2", "alarm disarm"),
                row("equal hashes", three().hash(1, 7, 0).hash(2, 7, 0).hash(3, 7, 0), "HEALTHY 1", ""),
                row("another compaction", three().hash(1, 7, 0).hash(2, 7, 0).hash(3, 8, 9), "HEALTHY 1", ""),
                row(
                        "one hash differs",
                        three().hash(1, 8, 0).hash(2, 7, 0).hash(3, 7, 0),
                        "DEGRADED 0; CRITICAL DATA m1",
                        "differs from the majority"),
                row(
                        "all hashes differ",
                        three().hash(1, 6, 0).hash(2, 7, 0).hash(3, 8, 0),
                        "DEGRADED 1; CRITICAL DATA",
                        "no hash has a majority"),
                row(
                        "repairing",
                        three().reported(3, State.REPAIRING),
                        "DEGRADED 0; WARNING REPAIR m3",
                        "being repaired: its detail"),
                row(
                        "waiting",
                        three().reported(3, State.CORRUPT),
                        "DEGRADED 0; WARNING REPAIR m3",
                        "it repairs itself"),
                row(
                        "the next repair is delayed",
                        three().reported(3, State.BACKOFF),
                        "DEGRADED 0; CRITICAL REPAIR m3",
                        "disk is probably failing"),
                row(
                        "blocked",
                        three().reported(3, State.BLOCKED),
                        "DEGRADED 0; CRITICAL REPAIR m3",
                        "cannot repair itself: its detail"),
                row(
                        "a corrupt store in the quorum",
                        three().with(2, m -> m.fault = CORRUPTION).down(3),
                        "DEGRADED 0; CRITICAL DATA m2; WARNING MEMBER m3",
                        "Do not stop or restart it"),
                row(
                        "a vote without a store",
                        three().votesOnly(2, State.CORRUPT).down(3),
                        "DEGRADED 0; WARNING REPAIR m2; WARNING MEMBER m3",
                        "Do not stop or restart it"),
                row(
                        "doubtful data in the quarantine",
                        three().with(2, m -> m.quarantined = List.of("/d/quarantine/1")),
                        "DEGRADED 1; WARNING DATA m2",
                        "/d/quarantine/1"),
                row(
                        "an open peer port is no vote",
                        three().reported(2, State.EMPTY)
                                .reported(3, State.EMPTY)
                                .leaderless()
                                .all(m -> m.unreached.clear()),
                        "QUORUM_LOST 0; CRITICAL QUORUM; WARNING REPAIR m2; WARNING REPAIR m3",
                        "requires a healthy quorum"),
                row(
                        "the flag is off",
                        three().with(2, m -> m.autoRepair = false),
                        "HEALTHY 1; NOTE REPAIR",
                        "off on m2"),
                row(
                        "between two ids",
                        three().vacated(3),
                        "DEGRADED 0; WARNING MEMBER m3",
                        "removed from the member list"),
                row("a lost disk with the flag", three().down(3), "DEGRADED 0; WARNING MEMBER m3", "repair approve m3"),
                row("etcd has no flag", three().all(m -> m.kvorum = false), "HEALTHY 1", ""),
                row("alone", new Scene(1), "HEALTHY 0; NOTE MEMBERSHIP; NOTE REPAIR", "at least three voters"),
                row(
                        "requires adding a learner",
                        three().with(4, m -> m.learner = true),
                        "DEGRADED 1; WARNING REPAIR; NOTE MEMBERSHIP m4",
                        "--max-learners=1"),
                row(
                        "the learner of a repair is down",
                        three().with(3, m -> m.learner = true).down(3),
                        "DEGRADED 0; WARNING MEMBER m3",
                        "Start it"),
                row(
                        "the learner of a repair",
                        three().replacing(3).reported(3, State.REPAIRING),
                        "DEGRADED 0; WARNING REPAIR m3",
                        "being repaired"));
    }

    static Stream<Arguments> hostsAndMembership() {
        return Stream.of(
                row("four", new Scene(4), "HEALTHY 1; NOTE MEMBERSHIP", "4 voters tolerate no more failures than 3"),
                row(
                        "another cluster",
                        three().with(1, m -> m.cluster = 0xc2)
                                .all(m -> m.leader = 2)
                                .all(m -> m.unreached.add(1L)),
                        "DEGRADED 0; CRITICAL MEMBERSHIP http://m1; WARNING MEMBER m1",
                        "a different cluster, c2"),
                row(
                        "removed",
                        three().with(4, m -> m.listed = false),
                        "DEGRADED 1; CRITICAL MEMBERSHIP http://m4",
                        "not in the member list"),
                row(
                        "another patch",
                        three().with(2, m -> m.version = "3.7.1"),
                        "HEALTHY 1; NOTE VERSION",
                        "m2 has 3.7.1"),
                row(
                        "another release",
                        three().with(2, m -> m.version = "3.6.9"),
                        "DEGRADED 1; WARNING VERSION",
                        "m2 has 3.6.9"),
                row(
                        "an unsafe release",
                        three().all(m -> m.version = "3.5.9").with(2, m -> m.version = "3.5.2"),
                        "DEGRADED 1; WARNING VERSION m2; NOTE VERSION",
                        "can lose writes"),
                row(
                        "a slow disk",
                        three().with(2, m -> m.sync = Duration.ofMillis(128)),
                        "DEGRADED 1; WARNING DISK m2",
                        "128 ms"),
                row(
                        "a slow network",
                        three().with(2, m -> m.roundTrip = Duration.ofMillis(204)),
                        "DEGRADED 1; WARNING NETWORK m2",
                        "204 ms to m1"),
                row(
                        "a network that was slow for etcd",
                        three().with(2, m -> m.roundTrip = Duration.ofMillis(204))
                                .with(2, m -> m.roundTripsCurrent = false),
                        "HEALTHY 1; NOTE NETWORK m2",
                        "Since its start"),
                row(
                        "a short wait for the CPU",
                        three().with(2, m -> m.cpu = Map.of(Cause.STARVATION, 0.2)),
                        "HEALTHY 1",
                        ""),
                row(
                        "starvation that looks like a slow disk and network",
                        three().with(2, m -> m.cpu = Map.of(Cause.STARVATION, 0.2))
                                .with(2, m -> m.sync = m.roundTrip = Duration.ofMillis(204)),
                        "DEGRADED 1; WARNING CPU m2",
                        "This can explain its high WAL fsync latency and high round-trip times."),
                row(
                        "a disk that is slower than the CPU explains",
                        three().with(2, m -> m.cpu = Map.of(Cause.STARVATION, 0.3))
                                .with(2, m -> m.sync = Duration.ofMillis(900)),
                        "DEGRADED 1; WARNING CPU m2; WARNING DISK m2",
                        "900 ms"),
                row(
                        "throttling also makes threads wait",
                        three().with(2, m -> m.cpu = Map.of(Cause.STARVATION, 0.8, Cause.THROTTLING, 0.6)),
                        "DEGRADED 1; WARNING CPU m2",
                        "Raise or remove its CPU limit"),
                row(
                        "a broken link",
                        three().with(2, m -> m.unreached.add(3L)),
                        "DEGRADED 1; WARNING NETWORK m2",
                        "No peer connection to m3"),
                row("the observer's clock is wrong", three().all(m -> m.clock = Duration.ofHours(1)), "HEALTHY 1", ""),
                row("within the uncertainty", three().with(2, m -> m.clock = Duration.ofSeconds(2)), "HEALTHY 1", ""),
                row(
                        "a clock ahead",
                        three().with(2, m -> m.clock = Duration.ofSeconds(9)),
                        "DEGRADED 1; WARNING CLOCK",
                        "m2 is at least 8 seconds ahead"),
                row(
                        "a certificate ends",
                        three().with(2, m -> m.certificate = Duration.ofDays(13)),
                        "DEGRADED 1; WARNING CERTIFICATE m2",
                        "peer port expires in 13 days"),
                row(
                        "a certificate has ended",
                        three().with(2, m -> m.certificate = Duration.ofHours(-3)),
                        "DEGRADED 1; CRITICAL CERTIFICATE m2",
                        "expired 3 hours ago"));
    }

    static Stream<Arguments> space() {
        return Stream.of(
                row("NOSPACE", three().alarm(2, 1), "UNAVAILABLE 1; CRITICAL SPACE", "NOSPACE alarm is active for m2"),
                row(
                        "NOSPACE, with space",
                        three().alarm(2, 1),
                        "UNAVAILABLE 1; CRITICAL SPACE",
                        "enough free space now"),
                row(
                        "NOSPACE, without space",
                        three().alarm(2, 1).with(2, m -> m.size = m.inUse = 1_500_000_000),
                        "UNAVAILABLE 1; CRITICAL SPACE",
                        "Free some space"),
                row(
                        "near the quota",
                        three().with(2, m -> m.size = m.inUse = 1_700_000_000),
                        "DEGRADED 1; WARNING SPACE m2",
                        "compact the history"),
                row(
                        "near the quota, but unused",
                        three().with(2, m -> m.size = 1_700_000_000),
                        "DEGRADED 1; WARNING SPACE m2",
                        "Run 'defrag' on it; or raise"),
                row(
                        "unused",
                        three().with(2, m -> m.size = 200_000_000),
                        "HEALTHY 1; NOTE SPACE m2",
                        "only 1.0 MB are in use"),
                row(
                        "full in a week",
                        three().with(2, m -> m.space = forecast(Limit.DISK, 900_000_000, 604_800)),
                        "HEALTHY 1",
                        ""),
                row(
                        "full today",
                        three().with(2, m -> m.space = forecast(Limit.HEAP, 9_000_000, 18_000)),
                        "DEGRADED 1; WARNING SPACE m2",
                        "full in 5 hours. The largest prefixes: \"/events/\" (900 kB, of which 800 kB history)"),
                row(
                        "full at once",
                        three().with(2, m -> m.space = forecast(Limit.QUOTA, 9_000, 1)),
                        "DEGRADED 1; WARNING SPACE m2",
                        "will be full within a minute."),
                row(
                        "nothing grows under the alarm",
                        three().alarm(2, 1).with(2, m -> m.space = forecast(Limit.QUOTA, 9_000, 1)),
                        "UNAVAILABLE 1; CRITICAL SPACE; WARNING SPACE m2",
                        "kB left. The largest"),
                row(
                        "other files fill the disk",
                        fullDisk(new DiskUsage(70_000, 128_000_000, 9_000_000_000L)),
                        "DEGRADED 1; WARNING SPACE m2",
                        "other files 9.0 GB. A smaller database would not help: remove other files"),
                row(
                        "the WAL fills the disk",
                        fullDisk(new DiskUsage(70_000, 448_000_000, 1_000_000)),
                        "DEGRADED 1; WARNING SPACE m2",
                        "would not help: lower --max-wals"),
                row(
                        "the database fills the disk",
                        fullDisk(new DiskUsage(2_000_000_000, 128_000_000, 0)),
                        "DEGRADED 1; WARNING SPACE m2",
                        "and then run 'defrag'; or enlarge its disk."),
                row(
                        "no room for a copy",
                        three().with(2, m -> m.space = forecast(Limit.DISK, 5_000, Forecast.NEVER)),
                        "DEGRADED 1; WARNING SPACE m2",
                        "enlarge its disk"));
    }

    private static Scene backedUp() {
        return three().all(m -> m.target = "s3://a").with(1, m -> m.writing = true);
    }

    static Stream<Arguments> backup() {
        return Stream.of(
                row(
                        "backed up",
                        backedUp(),
                        "HEALTHY 1",
                        "backup to s3://a is healthy: its latest snapshot is 10 minutes old."),
                row(
                        "the newest verification counts",
                        backedUp()
                                .all(m -> m.verificationAge = Optional.of(Duration.ofDays(9)))
                                .with(2, m -> m.verificationAge = Optional.of(Duration.ofHours(3))),
                        "HEALTHY 1",
                        "it was verified 3 hours ago"),
                row(
                        "an old verification",
                        backedUp().all(m -> m.verificationAge = Optional.of(Duration.ofDays(9))),
                        "DEGRADED 1; WARNING BACKUP",
                        "quorum is 2). The backup was last verified 9 days ago"),
                row(
                        "the target is away for all",
                        backedUp().all(m -> m.backupProblems = List.of("no route to the target")),
                        "DEGRADED 1; WARNING BACKUP",
                        "the log output of m1, m2, m3"),
                row(
                        "a verification has failed",
                        backedUp().with(2, m -> m.backupProblems = List.of("the verification has failed")),
                        "DEGRADED 1; WARNING BACKUP m2",
                        "Backup problem: the verification has failed."),
                row(
                        "the writer is behind",
                        backedUp()
                                .with(1, m -> m.lag = Duration.ofMinutes(3))
                                .with(1, m -> m.backupProblems = List.of("the target is too slow")),
                        "DEGRADED 1; WARNING BACKUP m1; WARNING BACKUP",
                        "the last 3 minutes"),
                row(
                        "the backup had a gap",
                        backedUp().all(m -> m.backupGap = "a chunk is missing"),
                        "HEALTHY 1; NOTE BACKUP",
                        "gap in the backup: a chunk is missing."),
                row("a long interval", backedUp().all(m -> m.lag = Duration.ofMinutes(3)), "HEALTHY 1", ""),
                row("the writer changes", backedUp().all(m -> m.writing = false), "HEALTHY 1", ""),
                row(
                        "nobody writes",
                        backedUp().all(m -> m.writing = false).all(m -> m.lag = Duration.ofSeconds(20)),
                        "DEGRADED 1; WARNING BACKUP",
                        "No reachable member is writing"),
                row(
                        "two targets",
                        backedUp().with(3, m -> m.target = "s3://b"),
                        "DEGRADED 1; WARNING BACKUP",
                        "m3 has s3://b"),
                row(
                        "two writers for a while",
                        backedUp().with(2, m -> m.writing = true),
                        "HEALTHY 1",
                        "s3://a is healthy"),
                row(
                        "no shared disk",
                        backedUp().all(m -> m.writing = true).with(2, m -> m.snapshotAge = Duration.ofMinutes(9)),
                        "DEGRADED 1; WARNING BACKUP",
                        "the target is not shared storage"),
                row("one lacks the flag", backedUp().with(3, m -> m.target = ""), "HEALTHY 1; NOTE BACKUP", "on m3"),
                row("beside etcd", backedUp().with(3, m -> m.kvorum = false), "HEALTHY 1", "s3://a is healthy"));
    }

    private static Scene allLinks(Quality quality) {
        return three().links(quality, 1, 2, 3).links(quality, 2, 3);
    }

    static Stream<Arguments> linksAndProgress() {
        return Stream.of(
                row(
                        "all links drop large packets",
                        allLinks(Quality.DROPS_LARGE),
                        "UNAVAILABLE 0; CRITICAL QUORUM; WARNING NETWORK",
                        "Large packets are dropped between m1 and m2, m1 and m3, m2 and m3."),
                row(
                        "a follower gets no large packets",
                        three().links(Quality.DROPS_LARGE, 3, 1, 2).with(3, m -> m.lagMillis = 9000),
                        "DEGRADED 0; WARNING NETWORK m3",
                        "m3 is cut off from the leader; 2 links are faulty."),
                row(
                        "the leader loses packets",
                        three().links(Quality.LOSSY, 1, 2, 3).with(1, m -> m.roundTrip = Duration.ofSeconds(1)),
                        "DEGRADED 0; WARNING NETWORK m1",
                        "Packet loss"),
                row(
                        "no link between the followers",
                        three().links(Quality.DOWN, 2, 3),
                        "DEGRADED 0; WARNING NETWORK",
                        "can cause quorum loss. Failure tolerance: 0, limited by faulty links (3 of 3"),
                row(
                        "a partition",
                        three().links(Quality.DOWN, 3, 1, 2).with(3, m -> m.leader = 0),
                        "DEGRADED 0; WARNING NETWORK m3",
                        "No peer connection between m1 and m3, m2 and m3."),
                row(
                        "a stalled member responds to no probe",
                        three().with(3, m -> m.fault = STALL).links(Quality.LOSSY, 3, 1, 2),
                        "DEGRADED 0; WARNING MEMBER m3",
                        "m3 is stalled. "),
                row(
                        "nothing commits",
                        three().with(1, m -> m.commitWaitMillis = 3000),
                        "UNAVAILABLE 0; CRITICAL QUORUM",
                        "its leader commits nothing"),
                row(
                        "nothing is applied",
                        three().with(2, m -> m.lagMillis = 3000),
                        "DEGRADED 0; WARNING LAG m2",
                        "m2 is lagging"),
                row("two elections", three().all(m -> m.elections = 2), "HEALTHY 1", ""),
                row(
                        "repeated elections",
                        three().all(m -> m.elections = 3),
                        "DEGRADED 1; WARNING QUORUM",
                        "Repeated elections: 3"),
                row(
                        "no report",
                        three().all(m -> m.inspected = false),
                        "DEGRADED 1; WARNING ACCESS m1; WARNING ACCESS m2; WARNING ACCESS m3",
                        "Its progress is unknown"));
    }

    /** Tries all qualities of three links: with full access, with only the leader's endpoint, and with only metrics. */
    @Test
    void verdictFollowsEveryPatternOfLinks() {
        var qualities = List.of(Quality.GOOD, Quality.LOSSY, Quality.DOWN, Quality.DROPS_LARGE);
        for (int pattern = 1; pattern < 64; pattern++) {
            var links =
                    List.of(qualities.get(pattern % 4), qualities.get(pattern / 4 % 4), qualities.get(pattern / 16));
            var expected = links.get(0).isBroken() && links.get(1).isBroken() ? Verdict.UNAVAILABLE : Verdict.DEGRADED;
            var blind = three().all(m -> m.inspected = false)
                    .all(m -> m.leader = Observation.UNNAMED_LEADER)
                    .with(1, m -> m.leader = 1);
            var full = three();
            for (var scene : List.of(full, three().hidden(2, 3), blind)) {
                var diagnosis = scene.links(links.get(0), 1, 2)
                        .links(links.get(1), 1, 3)
                        .links(links.get(2), 2, 3)
                        .diagnosis();

                assertThat(diagnosis.verdict()).as("%s", links).isEqualTo(expected);
                assertThat(diagnosis.failuresTolerated()).as("%s", links).isZero();
            }
            assertThat(full.diagnosis().findings())
                    .as("one finding for each kind of fault in %s", links)
                    .filteredOn(finding -> finding.topic() != Finding.Topic.QUORUM)
                    .hasSameSizeAs(
                            links.stream().filter(Quality::isFaulty).distinct().toList());
        }
    }

    @Test
    void showsOnlyWhatWasMeasuredOfALink() {
        var mixed = new DiagnosisFields(
                three().all(m -> m.kvorum = false).with(1, m -> m.kvorum = true).diagnosis());
        var cut = new DiagnosisFields(three().links(Quality.DOWN, 3, 1, 2).diagnosis());

        assertThat(new DiagnosisFields(new Scene(1).diagnosis()).linkSummary()).isEmpty();
        assertThat(mixed.linkSummary()).contains("Links: 2 good, 1 unknown.");
        assertThat(cut.linkSummary()).contains("Links: 1 good, 2 down; round-trip times below 2 ms.");
        assertThat(cut.json().toString())
                .contains("{members=[1, 2], quality=good, roundTripMillis=1}, {members=[1, 3], quality=down}");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({"members", "linksAndProgress", "dataAndRepairs", "hostsAndMembership", "space", "backup"})
    void findsExactlyThis(Scene scene, String expected, String words) {
        var diagnosis = scene.diagnosis();

        var found = new StringJoiner("; ").add(diagnosis.verdict() + " " + diagnosis.failuresTolerated());
        var text = new StringJoiner(" ").add(diagnosis.summary());
        diagnosis.backup().ifPresent(text::add);
        for (var finding : diagnosis.findings()) {
            found.add((finding.severity() + " " + finding.topic() + " " + finding.where()).strip());
            text.add(finding.problem()).add(finding.advice());
        }
        assertThat(found).as("%s", text).hasToString(expected);
        assertThat(text.toString()).contains(words);
    }

    private static Scene twoOfFive() {
        return new Scene(5).down(1, 2, 3).leaderless();
    }

    private static Scene learnerWithMore() {
        return three().with(4, m -> m.learner = true).down(1, 2).leaderless().with(4, m -> m.committed = 102);
    }

    static Stream<Arguments> survivors() {
        return Stream.of(
                row(
                        "the highest commit index",
                        twoOfFive().with(5, m -> m.committed = m.applied = 120),
                        "m5",
                        "up to revision 60"),
                row(
                        "the longest log",
                        twoOfFive().with(4, m -> m.lastIndex = 130).with(5, m -> m.committed = m.lastIndex = 101),
                        "m4",
                        "only the data of m1, m2, m3"),
                row(
                        "not a longer log of an earlier term",
                        twoOfFive().with(4, m -> m.lastIndex = 130).with(4, m -> m.lastTerm = 1),
                        "m5",
                        ""),
                row(
                        "not a later term that may lack committed entries",
                        twoOfFive()
                                .all(m -> m.term = 4)
                                .with(4, m -> m.lastIndex = 130)
                                .with(4, m -> m.lastTerm = 3)
                                .with(5, m -> m.committed = m.lastIndex = 101),
                        "m5",
                        ""),
                row(
                        "not the longest log of etcd, which discards its end",
                        twoOfFive()
                                .all(m -> m.kvorum = false)
                                .with(4, m -> m.lastIndex = 130)
                                .with(5, m -> m.committed = 101),
                        "m5",
                        ""),
                row(
                        "uncommitted entries are kept",
                        three().down(1, 2).leaderless().with(3, m -> m.lastIndex = 107),
                        "m3",
                        "continues to index 107; those entries may have been acknowledged, and a recovery applies"),
                row(
                        "never a corrupt one",
                        twoOfFive().with(4, m -> m.committed = m.applied = 120).with(4, m -> m.fault = CORRUPTION),
                        "m5",
                        "m4 has more recent data, up to revision 60"),
                row("a learner of Kvorum", learnerWithMore(), "m4", ""),
                row("no learner of etcd", learnerWithMore().all(m -> m.kvorum = false), "m3", "m4 has more"),
                row("only a corrupt one", three().down(1, 2).leaderless().with(3, m -> m.fault = CORRUPTION), "", ""),
                row("a majority answers", three().down(1).leaderless(), "", ""));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("survivors")
    void namesTheSurvivor(Scene scene, String expected, String words) {
        var survivor = scene.diagnosis().survivor();

        assertThat(survivor.map(best -> best.member().name()).orElse("")).isEqualTo(expected);
        assertThat(survivor.map(SurvivingMember::loss).orElse("")).contains(words);
    }

    @Test
    @SuppressWarnings("DistinctVarargsChecker") // duplicates are the case under test
    void reportsAServerWithSeveralEndpointsOnce() {
        var facts = three().with(4, m -> m.listed = false).facts();
        var twice = Stream.concat(facts.observations().stream(), facts.observations().stream())
                .toList();

        assertThat(Diagnosis.of(new ClusterObservations(
                                twice, facts.failures(), facts.earlierCommits(), facts.hashes()))
                        .findings())
                .hasSize(1);
    }

    @Test
    void mergesTheLastTenActionsByTime() {
        var scene = three().with(1, m -> m.history = events(1, 3, 5, 7, 9, 11))
                .with(2, m -> m.history = events(2, 4, 6, 8, 10, 12));

        assertThat(scene.diagnosis().actions())
                .extracting(
                        action -> action.member() + "@" + action.event().time().getEpochSecond())
                .hasSize(10)
                .startsWith("m1@3", "m2@4")
                .endsWith("m1@11", "m2@12");
    }

    private static List<MemberEvent> events(long... seconds) {
        return LongStream.of(seconds)
                .mapToObj(second -> new MemberEvent(
                        Instant.ofEpochSecond(second), MemberEvent.REPAIR, "defragment", "it pays", false))
                .toList();
    }
}
