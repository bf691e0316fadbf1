// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.etcd.jetcd.ByteSequence;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.kvorum.client.KvorumClient;
import org.kvorum.itests.process.cluster.ClusterMember;
import org.kvorum.itests.process.cluster.KvorumCluster;
import org.kvorum.itests.process.cluster.Security;
import org.kvorum.itests.support.MemberProcess;

/**
 * Performs a rolling upgrade and a rollback, with one member in each of the {@link Rounds}. Each version leads members
 * of the other one, and sends them log entries and a snapshot. No repair may start, and the backup must have no gap.
 */
final class Upgrade {
    /** Each generation of {@link Churn} is verified after all members have changed their version. */
    private static final int GENERATIONS = 3;

    private static final int SNAPSHOT_ENTRIES = 500;
    private static final int CATCH_UP_ENTRIES = 3000;
    private static final Duration STEADY = Duration.ofSeconds(10);
    private static final ByteSequence UNCHECKED_KEY = ByteSequence.from(new byte[] {'z'});

    private final Path directory;
    private final Random random;
    private final Consumer<String> progress;

    Upgrade(Path directory, long seed, Consumer<String> progress) {
        this.directory = directory;
        this.random = new Random(seed);
        this.progress = progress;
    }

    void run(Build older, Build newer) throws Exception {
        assertThat(newer.run("kvorum", "--version")).isNotEqualTo(older.run("kvorum", "--version"));
        try (var cluster = KvorumCluster.prepare(
                directory,
                3,
                "--shell-socket",
                "--scrub-interval=20s",
                "--snapshot-count=" + SNAPSHOT_ENTRIES,
                "--snapshot-catchup-entries=" + CATCH_UP_ENTRIES)) {
            Soak.enableFeatures(cluster, directory);
            for (var member : cluster.members()) {
                older.install(member);
                member.setUnit(member.unit().plus(older.installPlugin(member), "--backup-snapshot-interval=1m"));
            }
            progress.accept("starting the " + older.name() + " version in " + directory);
            var ids = KvorumCluster.started(cluster).ids();
            var pace = new LoadClient.Pace(Duration.ofMillis(25), true);
            var rounds = new Rounds(cluster, directory, random, pace, progress);
            var churn = new Churn(rounds.endpoints(), random, GENERATIONS);
            churn.fill();
            for (var build : List.of(newer, older)) {
                for (var member : cluster.members()) {
                    progress.accept(member.name() + " changes to the " + build.name() + " version");
                    rounds.skipToPresent();
                    rounds.run(() -> change(cluster, member, build));
                    churn.next();
                }
                assertThat(cluster.ids()).as("the member IDs").isEqualTo(ids);
                checkBackup(cluster, older, newer);
            }
            for (var member : cluster.members()) {
                Soak.checkNoGap(member);
                checkNoRepair(member);
            }
        }
        progress.accept("the upgrade and the rollback passed");
    }

    private void change(KvorumCluster cluster, ClusterMember member, Build build) throws Exception {
        build.install(member);
        useRarePaths(member, build);
        Soak.checkNoGap(member);
        assertThat(member.process().terminate())
                .as("the exit status after SIGTERM")
                .isEqualTo(143);
        checkNoRepair(member);
        build.installPlugin(member);
        boolean needsSnapshot = member == cluster.member(1);
        if (needsSnapshot) {
            // The leader still has the other version.
            lead(cluster, cluster.member(2));
            long compacted = index(cluster.member(2)) + CATCH_UP_ENTRIES + 2 * SNAPSHOT_ENTRIES;
            KvorumCluster.await(
                    "the log to be compacted",
                    () -> Optional.of(index(cluster.member(2))).filter(index -> index > compacted));
        }
        member.start();
        cluster.awaitHealthy();
        assertThat(!needsSnapshot || member.hasLogged("applying snapshot"))
                .as("%s has received a snapshot", member.name())
                .isTrue();
        lead(cluster, member);
        MemberProcess.pause(STEADY);
    }

    /** A running member loads some classes and libraries only now, although their files have been replaced. */
    private static void useRarePaths(ClusterMember member, Build build) throws InterruptedException {
        var url = member.clientUrl();
        try (var client = Security.apply(KvorumClient.builder()).endpoints(url).connect()) {
            client.maintenance().defragment(url).join();
            client.maintenance().snapshot(url, OutputStream.nullOutputStream()).join();
        }
        useShell(member, build);
    }

    private static void useShell(ClusterMember member, Build build) throws InterruptedException {
        assertThat(build.run("kvorumctl", "shell", "--data-dir=" + member.unit().dataDirectory(), "-c", "storage list"))
                .contains("xodus");
    }

    private static void lead(KvorumCluster cluster, ClusterMember member) {
        long id = cluster.idOf(member);
        KvorumCluster.await(member.name() + " to lead", () -> {
            Admin.moveLeader(cluster.awaitLeader(), id);
            return Optional.of(cluster.awaitLeader()).filter(member::equals);
        });
    }

    private static long index(ClusterMember member) {
        return KvorumCluster.await("a status", () -> Admin.status(member)).getRaftIndex();
    }

    /** Checks the log of the member's last process. */
    private static void checkNoRepair(ClusterMember member) {
        assertThat(member.process().log())
                .as("the log of %s", member.name())
                .noneMatch(line -> !line.matches("\\{\"level\":\"(info|warn)\".*")
                        || line.contains("automatic repair")
                        || line.contains(ClusterMember.CORRUPTION_FOUND));
    }

    /** Waits for a snapshot of the current version. One recovery window must reach it, and each build restore it. */
    private void checkBackup(KvorumCluster cluster, Build... builds) throws Exception {
        var from = "--from=" + Soak.backup(directory);
        var leader = cluster.awaitLeader();
        long index = index(leader);
        KvorumCluster.await("a new snapshot in the backup", () -> {
            // An idle cluster takes none.
            KvorumCluster.get(leader.client().getKVClient().put(UNCHECKED_KEY, UNCHECKED_KEY));
            var timelines = JsonParser.parseString(builds[0].run("kvorumutl", "backup", "list", from, "-w", "json"))
                    .getAsJsonArray();
            assertThat(timelines).as("the timelines").hasSize(1);
            var timeline = timelines.get(0).getAsJsonObject();
            assertThat(timeline.getAsJsonArray("spans"))
                    .as("the recovery windows")
                    .hasSize(1);
            return timeline.getAsJsonArray("snapshots").asList().stream()
                    .map(snapshot -> snapshot.getAsJsonObject().getAsJsonObject("at"))
                    .filter(at -> at.get("index").getAsLong() > index)
                    .findAny();
        });
        for (var build : builds) {
            progress.accept(build.run("kvorumutl", "backup", "verify", from, "--scratch-dir=" + directory));
        }
    }
}
