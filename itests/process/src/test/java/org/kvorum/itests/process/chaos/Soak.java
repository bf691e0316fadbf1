// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.kvorum.client.KvorumClient;
import org.kvorum.itests.process.backup.Utl;
import org.kvorum.itests.process.cluster.ClusterMember;
import org.kvorum.itests.process.cluster.KvorumCluster;
import org.kvorum.itests.process.cluster.Security;
import org.kvorum.itests.support.MemberProcess;

/**
 * Runs {@link Rounds} and {@link Churn} for hours, on one member of each disk engine, and checks that their
 * {@link Resources} level off. The first member is never restarted.
 */
final class Soak {
    private static final List<String> ENGINES = List.of("bbolt", "xodus", "rocksdb");
    private static final long MEMORY_BYTES = 1L << 30;

    /** The load passes 2^32 in its first minutes. */
    private static final long FIRST_REVISION = (1L << 32) - 30_000;

    private static final int GENERATIONS = 40;
    private static final Duration ROUND = Duration.ofSeconds(30);
    private static final int ROUNDS_PER_FAULT = 6;
    private static final int ROUNDS_PER_CERTIFICATE = 10;

    /** A full collection in every round would hide resources that only a collection releases. */
    private static final int ROUNDS_PER_HEAP_SAMPLE = 5;

    /** The first rounds have one kind each, so that every run has all of them. Kinds 3 to 5 end a process. */
    private static final int FAULT_KINDS = 6;

    /** A member that misses two rotations fails. */
    private static final Duration CERTIFICATE_VALIDITY = ROUND.multipliedBy(4 * ROUNDS_PER_CERTIFICATE);

    /** A member delays further repairs. */
    private static final int LOST_DISKS_MAX = 3;

    private final Path directory;
    private final Random random;
    private final Duration rest;
    private final Consumer<String> progress;
    private final Clock clock = new Clock();
    private final Resources resources = new Resources();
    private final Map<String, Integer> happened = new TreeMap<>();

    /** Creates a run in which each client pauses for {@code rest} after a response. */
    Soak(Path directory, long seed, Duration rest, Consumer<String> progress) {
        this.directory = directory;
        this.random = new Random(seed);
        this.rest = rest;
        this.progress = progress;
    }

    /** Runs for the duration, and writes the plot after each round. */
    void run(Duration duration, Path plot) throws Exception {
        var limits = new ArrayList<MemoryLimit>();
        var plugins =
                MemberProcess.install("parts/org.kvorum.storage.rocksdb", directory.resolve("plugins/rocksdb.jar"));
        try (var cluster = KvorumCluster.prepare(directory, ENGINES.size(), plugins, "--scrub-interval=10m")) {
            for (var member : cluster.members()) {
                limits.add(MemoryLimit.of(member, MEMORY_BYTES));
            }
            progress.accept("starting the members in " + directory);
            restoreAtFirstRevision(KvorumCluster.started(cluster));
            enableFeatures(cluster, directory);
            cluster.startAll();
            load(cluster, duration, plot);
            for (var member : cluster.members()) {
                checkNoGap(member);
            }
        } finally {
            for (var limit : limits) {
                limit.close();
            }
        }
        progress.accept(Utl.run(
                        Map.of(),
                        List.of("backup", "verify", "--from=" + backup(directory), "--scratch-dir=" + directory))
                .success());
        progress.accept("faults: " + happened + "\nthe second and the last quarter of the run:");
        resources.trends().forEach(trend -> progress.accept(trend.toString()));
    }

    /** Checks that the resources have levelled off during the run. */
    void checkNoGrowth(Path plot) {
        assertThat(resources.trends())
                .as("see %s", plot)
                .filteredOn(Resources.Trend::grows)
                .isEmpty();
    }

    /** Gives the three members an engine each, self-repair, a backup, and a port for {@link Resources}. */
    static void enableFeatures(KvorumCluster cluster, Path directory) {
        for (int i = 0; i < ENGINES.size(); i++) {
            var member = cluster.member(i);
            member.setUnit(member.unit()
                    .plus(
                            "--storage-engine=" + ENGINES.get(i),
                            "--listen-metrics-urls=http://" + member.unit().host() + ":" + Resources.METRICS_PORT,
                            "--auto-repair",
                            "--replace-if-empty",
                            "--backup-to=" + backup(directory),
                            "--backup-snapshot-interval=15m",
                            "--backup-verify-interval=30m"));
        }
    }

    static String backup(Path directory) {
        return "file://" + directory.resolve("backup");
    }

    static void checkNoGap(ClusterMember member) throws IOException {
        assertThat(Resources.number(Resources.metrics(member), "kvorum_backup_gaps_total "))
                .as("gaps in the backup")
                .isZero();
    }

    private void restoreAtFirstRevision(KvorumCluster cluster) throws IOException, InterruptedException {
        var snapshot = directory.resolve("snapshot.db");
        var url = cluster.member(0).clientUrl();
        try (var client = Security.apply(KvorumClient.builder()).endpoints(url).connect();
                var out = Files.newOutputStream(snapshot)) {
            client.maintenance().snapshot(url, out).join();
        }
        for (var member : cluster.members()) {
            member.kill();
            member.wipe();
            var unit = member.unit();
            Utl.run(
                            Map.of(),
                            List.of(
                                    "snapshot",
                                    "restore",
                                    snapshot.toString(),
                                    "--bump-revision=" + FIRST_REVISION,
                                    "--mark-compacted",
                                    "--name=" + unit.name(),
                                    "--data-dir=" + unit.dataDirectory(),
                                    "--initial-cluster=" + unit.initialCluster(),
                                    "--initial-cluster-token=" + unit.token(),
                                    "--initial-advertise-peer-urls=" + unit.peerUrl()))
                    .success();
        }
    }

    private void load(KvorumCluster cluster, Duration duration, Path plot) throws Exception {
        var rounds = new Rounds(cluster, directory, random, new LoadClient.Pace(rest, true), progress);
        var churn = new Churn(rounds.endpoints(), random, GENERATIONS);
        progress.accept("writing the initial keys");
        churn.fill();
        long start = clock.now();
        while (clock.now() - start < duration.toNanos()) {
            rounds.skipToPresent();
            var history = rounds.run(() -> {
                long end = clock.now() + ROUND.toNanos();
                if (rounds.count() % ROUNDS_PER_CERTIFICATE == 2) {
                    cluster.members()
                            .forEach(member -> Security.rotate(member.unit().host(), CERTIFICATE_VALIDITY));
                }
                if (rounds.count() <= FAULT_KINDS) {
                    fault(rounds.count() - 1, cluster, rounds);
                } else if (rounds.count() % ROUNDS_PER_FAULT == 0) {
                    fault(kindIn(4 * (clock.now() - start) / duration.toNanos()), cluster, rounds);
                }
                MemberProcess.pause(Duration.ofNanos(Math.max(0, end - clock.now())));
            });
            churn.next();
            double minutes = (clock.now() - start) / 60e9;
            resources.measure(history, minutes);
            for (int i = 0; i < ENGINES.size(); i++) {
                var series = ENGINES.get(i) + (i == 0 ? ", not restarted" : "");
                resources.measure(series, cluster.member(i), minutes);
                if ((rounds.count() - 1) % ROUNDS_PER_HEAP_SAMPLE == 0) {
                    resources.measureHeap(series, cluster.member(i), minutes);
                }
            }
            resources.plot(plot);
        }
    }

    /**
     * A new process uses less, so none starts in the two quarters that are compared. A new WAL grows for half an hour,
     * so no disk is emptied just before the earlier one.
     */
    private int kindIn(long quarter) {
        return quarter % 2 == 1 ? random.nextInt(3) : random.nextInt(3, quarter == 0 ? FAULT_KINDS - 1 : FAULT_KINDS);
    }

    private void fault(int kind, KvorumCluster cluster, Rounds rounds) throws InterruptedException {
        var member = cluster.member(kind < 3 ? random.nextInt(3) : 1 + random.nextInt(2));
        Consumer<String> tell = what -> {
            happened.merge(what + member.name(), 1, Integer::sum);
            rounds.log(what + member.name());
        };
        if (kind == 0) {
            tell.accept("pause ");
            member.process().freeze();
            MemberProcess.pause(Duration.ofSeconds(8));
            member.process().thaw();
        } else if (kind < 3) {
            tell.accept("transfer leadership to ");
            Admin.moveLeader(cluster.awaitLeader(), cluster.idOf(member));
        } else if (kind == 3) {
            tell.accept("restart ");
            member.process().terminate();
            member.start();
        } else if (kind == 4 || happened.getOrDefault("empty the disk of " + member.name(), 0) == LOST_DISKS_MAX) {
            tell.accept("kill ");
            member.kill();
            MemberProcess.pause(Duration.ofSeconds(10));
            member.start();
        } else {
            tell.accept("empty the disk of ");
            new DiskFaults(cluster, random).emptyNow(member, cluster.idOf(member));
        }
    }
}
