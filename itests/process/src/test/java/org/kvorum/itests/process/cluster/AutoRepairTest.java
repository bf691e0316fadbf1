// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.KvorumCluster.TIMEOUT;
import static org.kvorum.itests.process.cluster.KvorumCluster.await;

import io.etcd.jetcd.cluster.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.MemberProcess;

/** Three members with {@code --auto-repair}. They always start with the same flags, and tests only approve repairs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
class AutoRepairTest {
    private static final String BALANCE = "balance=100";
    private static final String READY = "ready to serve client requests";
    private static final String WAITS = "startup of this member is delayed";
    private static final String STORE_REBUILT = "rebuild-store";

    /** Several rounds of a member that waits for its repair. */
    private static final Duration WHILE = Duration.ofSeconds(3);

    @SuppressWarnings("NullAway.Init")
    private KvorumCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) {
        cluster = KvorumCluster.start(directory, 3, "--auto-repair", "--scrub-interval", "1s");
        Asked.putSoon(cluster.member(0), "account", BALANCE);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private void assertWhole() throws Exception {
        cluster.awaitHealthy();
        assertThat(cluster.list()).hasSize(3).noneMatch(Member::isLearner);
        for (var member : cluster.members()) {
            assertThat(Asked.read(member, "account")).isEqualTo(BALANCE);
        }
        Asked.assertSameHash(cluster);
    }

    @Test
    void emptiedLeaderComesBackUnderANewIdWhileNoWriteFails() throws Exception {
        var lost = cluster.awaitLeader();
        long id = cluster.idOf(lost);
        lost.kill();
        lost.wipe();
        cluster.awaitLeader();
        var others = cluster.alive();
        var done = new AtomicBoolean();
        var writer = new FutureTask<>(() -> {
            long writes = 0;
            for (; !done.get(); writes++) {
                Asked.put(others.get((int) (writes % 2)), "load/" + writes, "v");
                MemberProcess.pause(Duration.ofMillis(10));
            }
            return writes;
        });
        new Thread(writer).start();

        try {
            lost.spawn();
            approve(lost);
            cluster.awaitReplaced(lost, id);
        } finally {
            done.set(true);
        }

        long writes = writer.get();
        assertThat(Asked.count(lost, "load/")).isPositive().isEqualTo(writes);
        assertWhole();
        var ended = "\"the repair of a member has ended\",\"member-name\":\"" + lost.name() + "\"";
        var leader = await(
                "the end of the repair in the leader's log",
                () -> others.stream().filter(other -> other.hasLogged(ended)).findAny());
        assertThat(leader.hasLogged("a member is being repaired")).isTrue();
        assertThat(leader.hasLogged("\"remote-peer-name\":\"" + lost.name() + "\""))
                .isTrue();
    }

    @Test
    void memberWithAFlippedBitInItsStoreKeepsItsId() throws Exception {
        var member = cluster.anyBut(cluster.awaitLeader());
        var ids = cluster.ids();

        // Again and again, because a commit may write the value again.
        await("the scrub to find the bit", () -> {
            boolean found = member.hasLogged(ClusterMember.CORRUPTION_FOUND);
            if (!found) {
                member.corruptionStore(BALANCE);
            }
            return Optional.of(found).filter(Boolean::booleanValue);
        });

        member.awaitLine(STORE_REBUILT, TIMEOUT);
        assertWhole();
        assertThat(cluster.ids()).isEqualTo(ids);
        assertThat(member.unit().dataDirectory().resolve("quarantine")).isNotEmptyDirectory();
    }

    @Test
    void memberWithAFlippedBitInItsLogGetsANewId() throws Exception {
        var member = cluster.anyBut(cluster.awaitLeader());
        long id = cluster.idOf(member);

        member.corruptionLog();

        cluster.awaitReplaced(member, id);
        assertWhole();
    }

    @Test
    void volumeThatReturnsAfterItsMemberWasReplacedNeedsAnApproval(@TempDir Path directory) throws Exception {
        var member = cluster.anyBut(cluster.awaitLeader());
        long id = cluster.idOf(member);
        member.kill();
        var volume = Files.move(member.unit().dataDirectory(), directory.resolve("volume"));
        member.spawn();
        approve(member);
        cluster.awaitReplaced(member, id);
        id = cluster.idOf(member);

        member.kill();
        member.wipe();
        Files.move(volume, member.unit().dataDirectory());
        member.spawn();
        assertThat(approve(member)).containsPattern("keys +[1-9]\\d* +[1-9]");
        assertThat(member.hasLogged("is not installed")).isFalse();

        cluster.awaitReplaced(member, id);
        assertWhole();
    }

    /** Declines once, and then confirms. Returns the output. */
    private String approve(ClusterMember member) throws Exception {
        var other = cluster.anyBut(member);
        await(
                "the request",
                () -> Optional.of(other.kvorumctl("no", "repair", "approve", member.name()))
                        .filter(output -> output.contains("not confirmed")));
        assertThat(member.hasLogged("remove-old-id")).isFalse();
        var output = other.kvorumctl("yes", "repair", "approve", member.name());
        assertThat(output).contains("Approved");
        return output;
    }

    @Test
    void originalDisksServeAgainAfterARollback(@TempDir Path directory) throws Exception {
        try (var other = KvorumCluster.start(directory, 3, "--auto-repair")) {
            var all = other.members();
            var ids = other.ids();
            for (var member : all) {
                member.kill();
                var data = member.unit().dataDirectory();
                assertThat(new ProcessBuilder("cp", "-a", data.toString(), data + ".snapshot")
                                .start()
                                .waitFor())
                        .isZero();
            }
            other.startAll();
            IntStream.range(0, 100).forEach(i -> Asked.putSoon(all.get(0), "real/" + i, "v"));
            attach(all, "original", "snapshot");
            other.awaitHealthy();
            IntStream.range(0, 200).forEach(i -> Asked.putSoon(all.get(0), "wrong/" + i, "v"));

            var leader = other.awaitLeader();
            var first = other.anyBut(leader);
            attach(List.of(first), "snapshot", "original");
            first.awaitLine("another history", TIMEOUT);
            assertThat(leader.kvorumctl("", "doctor")).contains(first.name()).doesNotContain("empty data");
            var second = other.anyBut(leader, first);
            attach(List.of(second), "snapshot", "original");
            second.awaitLine("another history", TIMEOUT);
            attach(List.of(leader), "snapshot", "original");
            other.awaitHealthy();

            assertThat(other.ids()).isEqualTo(ids);
            for (var member : all) {
                assertThat(Asked.count(member, "real/")).isEqualTo(100);
                assertThat(Asked.count(member, "wrong/")).isZero();
                assertThat(member.unit().dataDirectory().resolve("quarantine")).doesNotExist();
            }
        }
    }

    /** Restarts members with other data directories, and keeps the current ones under a name. */
    private static void attach(List<ClusterMember> members, String current, String next) throws Exception {
        for (var member : members) {
            member.kill();
            var data = member.unit().dataDirectory();
            Files.move(Files.createDirectories(data), Path.of(data + "." + current));
            Files.move(Files.createDirectories(Path.of(data + "." + next)), data);
        }
        members.forEach(ClusterMember::spawn);
    }

    @Test
    void memberWithoutAStoreVotesWhileAnotherOneIsDown() throws Exception {
        var ids = cluster.ids();
        var leader = cluster.awaitLeader();
        var corrupt = cluster.anyBut(leader);
        var down = cluster.anyBut(leader, corrupt);
        corrupt.kill();
        down.kill();
        Files.writeString(corrupt.unit().dataDirectory().resolve("member/snap/db"), "garbage".repeat(10_000));

        corrupt.spawn();
        Asked.putSoon(leader, "written", "with the vote of a member that has no store");

        assertThat(corrupt.hasLogged(READY)).isFalse();
        down.spawn();
        corrupt.awaitLine(STORE_REBUILT, TIMEOUT);
        assertWhole();
        assertThat(cluster.ids()).isEqualTo(ids);
    }

    @Test
    void impostorRemovesNobody(@TempDir Path directory) throws Exception {
        var ids = cluster.ids();
        var real = cluster.anyBut(cluster.awaitLeader()).unit();
        var unit = new Unit(
                real.name(),
                directory,
                cluster.freshHost(),
                real.peerUrl(),
                real.token(),
                real.initialCluster(),
                false,
                real.more());

        try (var impostor = new ClusterMember(unit)) {
            impostor.spawn();
            impostor.awaitLine(WAITS, TIMEOUT);
            MemberProcess.pause(WHILE);

            assertThat(impostor.hasLogged(READY)).isFalse();
        }
        assertThat(cluster.ids()).isEqualTo(ids);
        assertWhole();
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void memberThatTheOperatorHasRemovedStaysOut() throws Exception {
        var gone = cluster.anyBut(cluster.awaitLeader());
        await("the removal", () -> {
            cluster.remove(cluster.anyBut(gone), gone);
            return Optional.of(true);
        });
        gone.process().awaitEnd(TIMEOUT);
        gone.wipe();

        gone.spawn();
        gone.awaitLine(WAITS, TIMEOUT);
        MemberProcess.pause(WHILE);

        assertThat(gone.hasLogged(READY)).isFalse();
        gone.kill();
        assertThat(cluster.list()).hasSize(2);
    }

    @Test
    void twoEmptyMembersStartNoSecondHistoryBesideAThirdThatIsDown(@TempDir Path directory) throws Exception {
        try (var other = KvorumCluster.prepare(directory, 3, "--auto-repair")) {
            var empty = other.members().subList(0, 2);
            empty.forEach(ClusterMember::spawn);

            for (var member : empty) {
                await(
                        "a line that names only the third member",
                        () -> member.process().log().stream()
                                .filter(line -> line.contains(WAITS) && line.contains("waiting for m3"))
                                .findAny());
            }
            MemberProcess.pause(WHILE);

            for (var member : empty) {
                assertThat(member.hasLogged(READY)).isFalse();
                assertThat(member.unit().dataDirectory().resolve("member/wal")).doesNotExist();
            }
        }
    }
}
