// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.kvorum.bench.load.Engine;
import org.kvorum.bench.load.Keys;
import org.kvorum.bench.load.Plan;
import org.kvorum.bench.load.PutLoad;
import org.kvorum.bench.load.Result;
import org.kvorum.bench.load.Ticks;
import org.kvorum.bench.load.Trickle;
import org.kvorum.bench.load.Values;

/**
 * Measures what a fault of the leader means for the clients of the other members. Puts are sent to all members at a
 * steady rate. Each fault gets a new cluster, so that a server's reaction does not depend on earlier faults.
 *
 * @param interval between two puts to a member
 * @param timeout after which a put is cancelled
 * @param settle how long the puts run before the fault
 * @param duration how long a fault is measured; it lasts until all puts of that time have ended
 * @param noFaultDuration the same for {@link Fault#NONE}
 * @param valueBytes size of each value
 * @param pauses how often {@link Fault#PAUSE} is measured in each cluster
 * @param loadRate puts per second of a background load during all faults; 0 for the full load
 */
public record Failover(
        List<Fault> faults,
        Duration interval,
        Duration timeout,
        Duration settle,
        Duration duration,
        Duration noFaultDuration,
        int valueBytes,
        int pauses,
        OptionalInt loadRate) {

    private static final Metric PAUSE = new Metric("longest pause ms", 0);
    private static final Metric FAILED = new Metric("failed puts", 0);
    private static final Metric FAILED_PERCENT = new Metric("failed %", 1);
    private static final Metric NORMAL = new Metric("normal after s", 1);
    private static final Metric CHANGES = new Metric("leader changes", 0);
    private static final Metric LOAD = new Metric("load puts/s", 0);
    private static final Metric LOAD_FAILED = new Metric("load failed", 0);
    private static final Metric EXIT = new Metric("exit ms", 0);

    /** Without compaction, a long full load would exceed the quota. */
    private static final List<String> COMPACTION =
            List.of("--auto-compaction-mode", "periodic", "--auto-compaction-retention", "30s");

    private static final long KEY_SPACE = 10_000;
    private static final int LOAD_CLIENTS = 1_000;
    private static final int LOAD_CONNECTIONS = 100;
    private static final int LOAD_VALUE_BYTES = 256;

    /**
     * The results.
     *
     * @param impacts those of the first round, by fault and server
     */
    public record Results(Measurements table, Map<Fault, Map<String, Impact>> impacts) {}

    public Failover {
        faults = List.copyOf(faults);
    }

    Results results() {
        var table = new Measurements(
                "fault",
                List.of(
                        PAUSE,
                        PAUSE.least("least"),
                        PAUSE.most("most"),
                        FAILED.most(FAILED.title()),
                        FAILED_PERCENT,
                        FAILED_PERCENT.most("most %"),
                        NORMAL,
                        CHANGES.most(CHANGES.title()),
                        LOAD,
                        LOAD_FAILED.most(LOAD_FAILED.title()),
                        EXIT));
        table.remark(String.format(
                Locale.ROOT,
                """
                At the members without the fault; for the cut link, at all members. Each gets a put of %,d bytes
                every %d ms, with a timeout of %,d ms. Normal: from then on no put fails, and each member's p75
                latency in any second is at most %d ms; about %d s means never. The load: also %,d clients that
                put %d bytes, without a timeout. Counts of failures and leader changes are of the worst round.""",
                valueBytes,
                interval.toMillis(),
                timeout.toMillis(),
                Impact.NORMAL_LATENCY.toMillis(),
                duration.toSeconds(),
                LOAD_CLIENTS,
                LOAD_VALUE_BYTES));
        return new Results(table, new EnumMap<>(Fault.class));
    }

    /** Returns the faults that this machine can cause, and complains about the others. */
    List<Fault> possible(Network network, Narrator narrator) throws IOException, InterruptedException {
        List<Fault> possible = new ArrayList<>();
        for (Fault fault : faults) {
            fault.problem(network)
                    .ifPresentOrElse(
                            problem -> narrator.complain("skipped \"" + fault.title() + "\": " + problem),
                            () -> possible.add(fault));
        }
        return possible;
    }

    /** Returns the server with the arguments that it needs for a fault. */
    ServerKind prepared(ServerKind kind, Fault fault) {
        return hasLoad(fault) ? kind.with(COMPACTION) : kind;
    }

    private boolean hasLoad(Fault fault) {
        return fault.isUnderFullLoad() || loadRate.isPresent();
    }

    /** Starts the cluster and measures one fault. The caller kills the members. */
    void run(Cluster cluster, Fault fault, Network network, Results results, Narrator narrator)
            throws IOException, InterruptedException {
        cluster.start();
        for (int i = 0; i < (fault == Fault.PAUSE ? pauses : 1); i++) {
            cluster.awaitReady();
            runOnce(cluster, fault, network, results, narrator);
        }
    }

    private void runOnce(Cluster cluster, Fault fault, Network network, Results results, Narrator narrator)
            throws IOException, InterruptedException {
        Map<Metric, Double> values = new LinkedHashMap<>();
        List<Trickle> trickles = cluster.addresses().stream()
                .map(address -> Trickle.start(
                        List.of(address),
                        interval,
                        timeout,
                        new Keys("trickle/", KEY_SPACE),
                        new Values(valueBytes, 1)))
                .toList();
        try {
            Impact impact = measure(cluster, fault, network, trickles, values, narrator);
            results.impacts()
                    .computeIfAbsent(fault, key -> new HashMap<>())
                    .putIfAbsent(cluster.kind().name(), impact);
        } finally {
            trickles.forEach(Trickle::close);
        }
        results.table().add(fault.title(), cluster.kind().name(), values);
        narrator.note(fault.title() + ": " + Metric.describe(values));
    }

    private Impact measure(
            Cluster cluster,
            Fault fault,
            Network network,
            List<Trickle> trickles,
            Map<Metric, Double> values,
            Narrator narrator)
            throws IOException, InterruptedException {
        Duration time = fault == Fault.NONE ? noFaultDuration : duration;
        int leader = cluster.leader();
        List<Integer> healthy = fault.healthy(cluster.size(), leader);
        List<Double> changesBefore = leaderChanges(cluster, healthy);
        FutureTask<Result> load = hasLoad(fault) ? startLoad(cluster, healthy, time, narrator) : null;
        Comparison.pause(settle);
        if (fault != Fault.NONE && cluster.leader() != leader) {
            throw new IOException(fault.title() + ": the leader changed before the fault; use a longer"
                    + " --election-timeout, less --load, or a quiet machine");
        }
        long begin = Ticks.nanos();
        long end = begin + time.toNanos();
        Fault.Active active = fault.begin(cluster, leader, network);
        try {
            if (fault == Fault.TERM) {
                values.put(EXIT, (Ticks.nanos() - begin) / 1e6);
            }
            Comparison.pause(Duration.ofNanos(end - Ticks.nanos()));
            List<Double> changes = leaderChanges(cluster, healthy);
            var impact = new Impact(
                    healthy.stream()
                            .map(member -> trickles.get(member).awaitSentBefore(end))
                            .toList(),
                    begin,
                    end);
            values.put(PAUSE, impact.longestPause() / 1e6);
            values.put(FAILED, (double) impact.failed());
            values.put(FAILED_PERCENT, impact.failedPercent());
            for (int i = 0; i < changes.size(); i++) {
                values.merge(CHANGES, changes.get(i) - changesBefore.get(i), Math::max);
            }
            if (load == null) {
                values.put(NORMAL, impact.untilNormal() / 1e9);
            } else {
                awaitLoad(load, values, narrator);
            }
            return impact;
        } finally {
            active.close();
        }
    }

    private static List<Double> leaderChanges(Cluster cluster, List<Integer> members)
            throws IOException, InterruptedException {
        List<Double> changes = new ArrayList<>();
        for (int member : members) {
            changes.add(cluster.metric(member, "etcd_server_leader_changes_seen_total"));
        }
        return changes;
    }

    private FutureTask<Result> startLoad(Cluster cluster, List<Integer> members, Duration time, Narrator narrator) {
        List<InetSocketAddress> addresses =
                members.stream().map(cluster.addresses()::get).toList();
        var puts = new PutLoad(new Keys("bench/", KEY_SPACE), new Values(LOAD_VALUE_BYTES, 1), false);
        FutureTask<Result> load = new FutureTask<>(() -> {
            try (Engine engine = Engine.open(addresses, LOAD_CONNECTIONS, 1, Optional::empty, narrator)) {
                return engine.run(puts, new Plan(LOAD_CLIENTS, settle, time, 0, loadRate.orElse(0), 1));
            }
        });
        new Thread(load, "full load").start();
        return load;
    }

    private static void awaitLoad(FutureTask<Result> load, Map<Metric, Double> values, Narrator narrator)
            throws IOException, InterruptedException {
        try {
            Result result = load.get();
            result.errors().forEach((status, count) -> narrator.note("full load: " + count + " times " + status));
            values.put(LOAD, result.perSecond());
            values.put(
                    LOAD_FAILED,
                    result.errors().values().stream()
                                    .mapToDouble(Long::doubleValue)
                                    .sum()
                            + result.notes().getOrDefault(Engine.UNANSWERED, 0L));
        } catch (ExecutionException failed) {
            throw new IOException("the full load failed: " + failed.getCause(), failed);
        }
    }
}
