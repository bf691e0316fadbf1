// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.kvorum.bench.load.Keys;
import org.kvorum.bench.load.Ticks;
import org.kvorum.bench.load.Trickle;
import org.kvorum.bench.load.Values;

/**
 * Measures how long a cluster with {@code --auto-repair} needs to repair itself, while puts go to the other members at
 * a steady rate. Each fault happens once to a cluster, because a member holds frequent repairs back.
 *
 * @param interval between two puts to a member
 * @param timeout after which a put counts as failed
 * @param delay of each sync of a slow leader
 */
public record Repairs(Duration interval, Duration timeout, Duration delay, int valueBytes) {
    private static final Metric TIME = new Metric("median ms", 0);
    private static final Metric FAILED = new Metric("failed puts", 0);
    private static final Metric GAP = new Metric("ms without a write", 0);

    private static final String SLOW_POINT = "walBeforeSync";
    private static final long KEY_SPACE = 10_000;
    private static final int PAGE_BYTES = 4096;

    /** The first byte after the header of a page of the database. */
    private static final int IN_PAGE = 16;

    private static final int CORRUPT_PAGES = 64;
    private static final Duration SETTLE = Duration.ofSeconds(2);
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration LOOK = Duration.ofMillis(50);

    /** A fault of a member. Returns when it is repaired, with the time at which the repair could begin. */
    private interface Fault {
        long happen(int member) throws IOException, InterruptedException;
    }

    Measurements measurements() {
        return new Measurements("what", List.of(TIME, TIME.most("most"), FAILED.most("failed puts"), GAP));
    }

    /** Starts and fills the cluster, and causes the faults. */
    void run(Cluster cluster, Loads loads, Measurements measurements, Narrator narrator)
            throws IOException, InterruptedException {
        cluster.serveFailPoints();
        cluster.start();
        cluster.awaitReady();
        narrator.finished("fill", loads.fill(cluster, narrator));
        var name = cluster.kind().name();
        measurements.add(
                "emptied directory, until it votes",
                name,
                measure(cluster, follower(cluster), narrator, member -> restart(cluster, member, Comparison::delete)));
        measurements.add(
                "corrupt store, until it serves",
                name,
                measure(
                        cluster,
                        follower(cluster),
                        narrator,
                        member -> restart(cluster, member, Repairs::corruptionStore)));
        measurements.add(
                "slow leader, until another leads",
                name,
                measure(cluster, cluster.leader(), narrator, member -> slowDown(cluster, member)));
    }

    private static int follower(Cluster cluster) throws IOException, InterruptedException {
        return (cluster.leader() + 1) % cluster.size();
    }

    private Map<Metric, Double> measure(Cluster cluster, int member, Narrator narrator, Fault fault)
            throws IOException, InterruptedException {
        List<InetSocketAddress> others = new ArrayList<>(cluster.addresses());
        others.remove(member);
        try (Trickle trickle =
                Trickle.start(others, interval, timeout, new Keys("trickle/", KEY_SPACE), new Values(valueBytes, 1))) {
            Comparison.pause(SETTLE);
            long before = Ticks.nanos();
            long begun = fault.happen(member);
            double millis = (Ticks.nanos() - begun) / 1e6;
            // The last puts fail only after their timeout.
            Comparison.pause(timeout);
            Map<String, Long> failures = trickle.failures();
            narrator.note(String.format(Locale.ROOT, "repaired in %.0f ms, failed puts: %s", millis, failures));
            return Map.of(
                    TIME,
                    millis,
                    FAILED,
                    failures.values().stream().mapToDouble(Long::doubleValue).sum(),
                    GAP,
                    Trickle.longestGapNanos(trickle.successes(), before, Ticks.nanos()) / 1e6);
        }
    }

    private interface Corruption {
        void to(Path dataDirectory) throws IOException;
    }

    /** A learner answers no linearizable read, so this returns when the member votes. */
    private static long restart(Cluster cluster, int member, Corruption corruption)
            throws IOException, InterruptedException {
        cluster.member(member).kill();
        corruption.to(cluster.dataDirectories().toList().get(member));
        long begun = Ticks.nanos();
        cluster.restart(member);
        return begun;
    }

    /** Flips a bit in many pages, because some are free. */
    private static void corruptionStore(Path dataDirectory) throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(dataDirectory.resolve("member/snap/db").toFile(), "rw")) {
            long pages = file.length() / PAGE_BYTES;
            for (long page = 2; page < pages; page += Math.max(1, pages / CORRUPT_PAGES)) {
                file.seek(page * PAGE_BYTES + IN_PAGE);
                int old = file.read();
                file.seek(page * PAGE_BYTES + IN_PAGE);
                file.write(old ^ 1);
            }
        }
    }

    private long slowDown(Cluster cluster, int leader) throws IOException, InterruptedException {
        cluster.setFailPoint(leader, SLOW_POINT, "sleep(" + delay.toMillis() + ")");
        long begun = Ticks.nanos();
        while (cluster.leader() == leader) {
            if (LIMIT.toNanos() < Ticks.nanos() - begun) {
                throw new IOException("the slow leader has not handed over within " + LIMIT);
            }
            Comparison.pause(LOOK);
        }
        cluster.setFailPoint(leader, SLOW_POINT, "off");
        return begun;
    }
}
