// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.kubernetes.Churn;
import org.kvorum.bench.kubernetes.PodStore;
import org.kvorum.bench.kubernetes.SmallKeys;
import org.kvorum.bench.load.Exchange;
import org.kvorum.bench.load.ProcessUsage;
import org.kvorum.bench.load.Ticks;

/** The measurements of {@link Large} on a running cluster of one member. */
final class LargeMember {

    private static final Metric TIME = new Metric("ms", 0);
    private static final Metric CPU = new Metric("CPU ms", 0);
    private static final Metric LEADER_CPU = new Metric("of it leader", 0);
    private static final Metric DISK = new Metric("disk MB", 0);
    private static final Metric STORE = new Metric("without log", 0);
    private static final Metric RSS = new Metric("RSS MB", 0);
    private static final Metric ANONYMOUS = new Metric("anonymous", 0);
    private static final Metric PEAK = new Metric("peak RSS", 0);
    private static final Metric WRITES = new Metric("writes/s", 0);
    private static final Metric KEPT = new Metric("% of before", 0);

    static final List<Metric> METRICS = List.of(TIME, CPU, LEADER_CPU, DISK, STORE, RSS, ANONYMOUS, PEAK, WRITES, KEPT);

    private static final int PAGES = 40;
    private static final Duration WARMUP = Duration.ofSeconds(8);
    private static final Duration WRITING = Duration.ofSeconds(4);
    private static final Duration LIMIT = Duration.ofHours(1);
    private static final Duration LOOK = Duration.ofMillis(100);
    private static final long SLOWEST_TRANSFER_MB_PER_SECOND = 20;

    /** The counters at the start of a measurement. */
    private record Mark(long nanos, long cpuMicros, long writes) {}

    private final Cluster cluster;
    private final PodStore store;
    private final Narrator narrator;
    private final Path data;

    LargeMember(Cluster cluster, PodStore store, Narrator narrator) {
        this.cluster = cluster;
        this.store = store;
        this.narrator = narrator;
        this.data = cluster.dataDirectories().toList().get(0);
    }

    Map<Metric, Double> fill(double bytes) throws IOException, InterruptedException {
        Mark before = mark();
        store.fill(bytes);
        Map<Metric, Double> values = since(before);
        values.put(WRITES, writesPerSecond(before));
        addSizes(values);
        return values;
    }

    /** Returns the means of one page, after as many pages that are not measured. */
    Map<Metric, Double> page() throws IOException, InterruptedException {
        readPages();
        Mark before = mark();
        readPages();
        Map<Metric, Double> values = since(before);
        values.replaceAll((metric, total) -> total / PAGES);
        return values;
    }

    /** A request to the member. */
    interface Read {
        void from(PodStore store) throws IOException, InterruptedException;
    }

    Map<Metric, Double> thirdTime(Read read) throws IOException, InterruptedException {
        read.from(store);
        read.from(store);
        Mark before = mark();
        read.from(store);
        return since(before);
    }

    /** Returns the means of some streams of the small keys. Their CPU includes that of the writes. */
    Map<Metric, Double> streams(SmallKeys keys, int count) throws IOException, InterruptedException {
        Mark before = mark();
        for (int i = 0; i < count; i++) {
            keys.streamDuringWrites();
        }
        Map<Metric, Double> values = since(before);
        values.replaceAll((metric, total) -> total / count);
        return values;
    }

    private void readPages() throws IOException, InterruptedException {
        for (int i = 0; i < PAGES; i++) {
            store.readPage();
        }
    }

    /** Its disk is the most that the member needs in addition. */
    Map<Metric, Double> backup() throws IOException, InterruptedException {
        AtomicLong bytes = new AtomicLong();
        double diskBefore = DiskUsage.megabytes(List.of(data));
        Mark before = mark();
        CompletableFuture<Void> received = Exchange.start(
                store.link(),
                Method.SNAPSHOT,
                out -> {},
                response -> bytes.addAndGet(response.find(3) ? response.length() : 0)); // blob
        double peak = peakDiskUntil(received, "backup", List.of(data));
        Map<Metric, Double> values = since(before);
        values.put(DISK, Math.max(0, peak - diskBefore));
        narrator.note("the backup has " + (bytes.get() >> 20) + " MB");
        return values;
    }

    /** Its disk is the most that both members need in addition; its memory is that of the new one. */
    Map<Metric, Double> newMember() throws IOException, InterruptedException {
        Path home = cluster.directory().resolve("learner");
        double diskBefore = DiskUsage.megabytes(List.of(data));
        Mark before = mark();
        Map<Metric, Double> values;
        // A learner of etcd 3.7 sometimes never applies its snapshot, and logs "too many requests" in a loop.
        Duration limit = Duration.ofMinutes(1).plusSeconds((long) diskBefore / SLOWEST_TRANSFER_MB_PER_SECOND);
        try (Learner learner = new Learner(cluster, store.link(), home, limit)) {
            double peak = peakDiskUntil(learner.caughtUp(), "new member", List.of(data, home));
            values = since(before);
            ProcessUsage receiver = usage(learner.process());
            values.put(LEADER_CPU, Objects.requireNonNull(values.get(CPU)));
            values.merge(CPU, receiver.cpuMicros() / 1e3, Double::sum);
            values.put(DISK, peak - diskBefore);
            addMemory(values, receiver);
            if (!learner.caughtUp().join()) {
                narrator.complain("the new member has not caught up within " + limit + "; it is not measured");
                values = Map.of();
            }
            learner.leave();
        }
        Comparison.delete(home);
        return values;
    }

    Map<Metric, Double> startAfterKill() throws IOException, InterruptedException {
        try (Churn churn = store.churn()) {
            write(churn, WRITING);
            cluster.kill();
        }
        cluster.start();
        Map<Metric, Double> values = new LinkedHashMap<>();
        values.put(TIME, cluster.awaitReady().allMillis());
        ProcessUsage usage = usage(cluster.member(0));
        values.put(CPU, usage.cpuMicros() / 1e3);
        addMemory(values, usage);
        store.requireAnsweredWrites();
        return values;
    }

    /** Its CPU includes that of the writes; its sizes are those at the end. */
    Map<Metric, Double> compaction() throws IOException, InterruptedException {
        try (Churn churn = store.churn()) {
            write(churn, WARMUP);
            double ratePrior = write(churn, WRITING);
            Mark before = mark();
            peakDiskUntil(CompletableFuture.anyOf(churn.failure(), store.compactHalf()), "compaction", List.of());
            double rate = writesPerSecond(before);
            Map<Metric, Double> values = since(before);
            values.put(WRITES, rate);
            values.put(KEPT, 100 * rate / ratePrior);
            addSizes(values);
            return values;
        }
    }

    /** Lets the clients write for some time, and returns their writes a second. */
    private double write(Churn churn, Duration time) throws IOException, InterruptedException {
        Mark before = mark();
        Exchange.await(
                churn.failure().copy().completeOnTimeout(null, time.toMillis(), TimeUnit.MILLISECONDS),
                LIMIT,
                "writes");
        return writesPerSecond(before);
    }

    /**
     * Waits for the end of some work, shows the progress, and returns the most megabytes in the directories meanwhile.
     */
    private double peakDiskUntil(CompletableFuture<?> work, String what, List<Path> directories)
            throws IOException, InterruptedException {
        Mark before = mark();
        long reported = 0;
        double peak = 0;
        do {
            Exchange.await(work.copy().completeOnTimeout(null, LOOK.toMillis(), TimeUnit.MILLISECONDS), LIMIT, what);
            peak = Math.max(peak, DiskUsage.megabytes(directories));
            long seconds = TimeUnit.NANOSECONDS.toSeconds(Ticks.nanos() - before.nanos);
            if (seconds > LIMIT.toSeconds()) {
                throw new IOException(what + ": not done within " + LIMIT);
            }
            if (seconds > reported) {
                reported = seconds;
                narrator.report(what, (double) seconds, writesPerSecond(before));
            }
        } while (!work.isDone() || work.isCompletedExceptionally());
        return peak;
    }

    private Mark mark() throws IOException {
        return new Mark(Ticks.nanos(), usage(cluster.member(0)).cpuMicros(), store.writes());
    }

    private Map<Metric, Double> since(Mark before) throws IOException {
        Mark now = mark();
        Map<Metric, Double> values = new LinkedHashMap<>();
        values.put(TIME, (now.nanos - before.nanos) / 1e6);
        values.put(CPU, (now.cpuMicros - before.cpuMicros) / 1e3);
        return values;
    }

    private double writesPerSecond(Mark before) {
        return (store.writes() - before.writes) * 1e9 / (Ticks.nanos() - before.nanos);
    }

    private void addSizes(Map<Metric, Double> values) throws IOException {
        double all = DiskUsage.megabytes(List.of(data));
        values.put(DISK, all);
        values.put(STORE, all - DiskUsage.megabytes(List.of(data.resolve("member/wal"))));
        addMemory(values, usage(cluster.member(0)));
    }

    private static void addMemory(Map<Metric, Double> values, ProcessUsage usage) {
        values.put(RSS, usage.residentKb() / 1024.0);
        values.put(ANONYMOUS, usage.anonymousKb() / 1024.0);
        values.put(PEAK, usage.peakKb() / 1024.0);
    }

    private static ProcessUsage usage(ServerProcess member) throws IOException {
        return member.usage().orElseThrow(() -> new IOException(member.title() + " has ended:\n" + member.logTail()));
    }
}
