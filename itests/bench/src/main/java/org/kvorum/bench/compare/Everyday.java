// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.BiConsumer;
import org.HdrHistogram.Histogram;
import org.kvorum.bench.load.Engine;
import org.kvorum.bench.load.Exchange;
import org.kvorum.bench.load.Keys;
import org.kvorum.bench.load.Plan;
import org.kvorum.bench.load.Result;
import org.kvorum.bench.load.Ticks;
import org.kvorum.bench.load.TxnLoad;
import org.kvorum.bench.load.Values;

/**
 * Measures a new cluster under a light, open-loop load of transactions.
 *
 * @param writes the transactions before {@link Phase#WARM}
 * @param restartInterval the time for each member in {@link Phase#ROLLING}
 */
public record Everyday(List<Phase> phases, int writes, int etcdWrites, Duration restartInterval) {
    private static final Metric CPU = new Metric("CPU ms/s", 0);
    private static final Metric FAILED = new Metric("failed", 0);
    private static final int RATE = 300;
    private static final int VALUE_BYTES = 2_000;

    /** When the load is measured. */
    public enum Phase {
        EARLY,
        LATER,
        WARM,
        ROLLING
    }

    /** A finished load, with the members' CPU time every ten seconds. */
    private record Recording(Result result, List<Long> cpuMicros) {
        Map<Metric, Double> between(int from, int to) {
            Histogram latencies = new Histogram(3);
            result.bySecond().stream().limit(to).skip(from).forEach(latencies::add);
            Map<Metric, Double> values = Cold.values(latencies);
            values.put(CPU, (cpuMicros.get(to / 10) - cpuMicros.get(from / 10)) / 1e3 / (to - from));
            values.put(FAILED, (double) failures(result));
            return values;
        }
    }

    Measurements measurements() {
        var table = new Measurements("phase", List.of(CPU, Cold.P50, Cold.P99, Cold.LONGEST, FAILED.most("failed")));
        table.remark("Latencies are those of successful requests. Failures are those of the worst round.");
        return table;
    }

    /** Lets this JVM compile the load, with a cluster that is not measured. */
    static void warmUpGenerator(Cluster cluster, Narrator narrator) throws IOException, InterruptedException {
        cluster.start();
        cluster.awaitReady();
        try (Engine engine = open(cluster.members(), narrator)) {
            engine.run(load("generator", VALUE_BYTES), new Plan(RATE, Duration.ZERO, Duration.ZERO, 10_000, 2_000, 1));
        }
        cluster.kill();
    }

    void run(Cluster cluster, Measurements table, Narrator narrator) throws IOException, InterruptedException {
        cluster.start();
        cluster.awaitReady();
        String server = cluster.kind().name();
        BiConsumer<String, Map<Metric, Double>> rows = (row, values) -> {
            table.add(row, server, values);
            narrator.note(row + ": " + Metric.describe(values));
        };
        if (phases.contains(Phase.EARLY) || phases.contains(Phase.LATER)) {
            Recording start = steady(cluster, "start", phases.contains(Phase.LATER) ? 80 : 30, narrator);
            if (phases.contains(Phase.EARLY)) {
                rows.accept("seconds 10 to 30", start.between(10, 30));
            }
            if (phases.contains(Phase.LATER)) {
                rows.accept("seconds 20 to 80", start.between(20, 80));
            }
        }
        if (phases.contains(Phase.WARM)) {
            try (Engine engine = open(cluster.members(), narrator)) {
                Plan plan = Plan.ofTotal(RATE, server.equals(ServerKind.ETCD) ? etcdWrites : writes);
                narrator.finished("writes", engine.run(load("writes", 256), plan));
            }
            rows.accept("warm", steady(cluster, "warm", 40, narrator).between(10, 40));
        }
        if (phases.contains(Phase.ROLLING)) {
            roll(cluster, rows, narrator);
        }
        cluster.kill();
    }

    private static Recording steady(Cluster cluster, String name, int seconds, Narrator narrator)
            throws IOException, InterruptedException {
        try (Engine engine = open(cluster.members(), narrator)) {
            // One more second, because the engine does not record the responses after its end.
            var plan = new Plan(RATE, Duration.ZERO, Duration.ofSeconds(seconds + 1L), 0, RATE, 1);
            FutureTask<Result> running = start(engine, name, plan);
            long begin = Ticks.nanos();
            List<Long> cpu = new ArrayList<>();
            for (int second = 0; second <= seconds; second += 10) {
                Comparison.pause(Duration.ofSeconds(second).minusNanos(Ticks.nanos() - begin));
                cpu.add(cluster.cpuMicros());
            }
            Result result = Exchange.await(running, Duration.ofMinutes(1), name);
            reportFailures(name, result, narrator);
            return new Recording(result, cpu);
        }
    }

    private void roll(Cluster cluster, BiConsumer<String, Map<Metric, Double>> rows, Narrator narrator)
            throws IOException, InterruptedException {
        int leader = cluster.leader();
        Histogram latencies = new Histogram(3);
        Map<Metric, Double> total = new LinkedHashMap<>();
        for (int step = 1; step <= cluster.size(); step++) {
            int member = (leader + step) % cluster.size();
            List<ServerProcess> others = new ArrayList<>(cluster.members());
            ServerProcess restarted = others.remove(member);
            String row = "restart " + step;
            try (Engine engine = open(others, narrator)) {
                long before = Cluster.cpuMicros(others);
                var plan = new Plan(RATE, Duration.ZERO, Duration.ZERO, RATE * restartInterval.toSeconds(), RATE, 1);
                FutureTask<Result> running = start(engine, row, plan);
                Comparison.pause(Duration.ofSeconds(1));
                restarted.stop();
                cluster.restart(member);
                if (running.isDone()) {
                    narrator.complain(row + " took longer than --restart-interval");
                }
                Result result = Exchange.await(running, restartInterval.plusMinutes(1), row);
                reportFailures(row, result, narrator);
                double cpu = (Cluster.cpuMicros(others) - before) / 1e3 / result.seconds();
                Map<Metric, Double> values = Cold.values(result.latencies());
                values.put(CPU, cpu);
                values.put(FAILED, (double) failures(result));
                rows.accept(row, values);
                latencies.add(result.latencies());
                total.merge(CPU, cpu / cluster.size(), Double::sum);
                total.merge(FAILED, (double) failures(result), Double::sum);
            }
        }
        total.putAll(Cold.values(latencies));
        rows.accept("rolling restart", total);
    }

    private static void reportFailures(String name, Result result, Narrator narrator) {
        if (failures(result) > 0) {
            narrator.complain(name + ": " + result.errors() + ", " + result.notes());
        }
    }

    private static long failures(Result result) {
        return result.errorCount() + result.notes().getOrDefault(Engine.UNANSWERED, 0L);
    }

    private static Engine open(List<ServerProcess> members, Narrator narrator)
            throws IOException, InterruptedException {
        var addresses = members.stream().map(ServerProcess::address).toList();
        return Engine.open(addresses, addresses.size(), 1, Optional::empty, narrator);
    }

    private static FutureTask<Result> start(Engine engine, String name, Plan plan) {
        TxnLoad load = load(name, VALUE_BYTES);
        FutureTask<Result> running = new FutureTask<>(() -> engine.run(load, plan));
        new Thread(running, name).start();
        return running;
    }

    /** Each load needs a new prefix, or the first compare of each key would fail. */
    private static TxnLoad load(String prefix, int valueBytes) {
        return new TxnLoad(new Keys(prefix + "/", 3_000), new Values(valueBytes, 1));
    }
}
