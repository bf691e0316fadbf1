// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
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
 * @param stepSeconds the unit in which the other phases begin and end
 * @param restartInterval the time for each member in {@link Phase#ROLLING}
 */
public record Everyday(List<Phase> phases, int writes, int etcdWrites, int stepSeconds, Duration restartInterval) {
    private static final Metric CPU = new Metric("CPU in ms/s");
    private static final int RATE = 300;
    private static final int VALUE_BYTES = 2_000;

    /** When the load is measured. */
    public enum Phase {
        EARLY,
        LATER,
        WARM,
        ROLLING
    }

    /** A finished load, with the members' CPU time after each step. */
    private record Recording(Result result, List<Long> cpuMicros, int stepSeconds) {

        Map<Metric, Double> between(int fromStep, int toStep) {
            int from = fromStep * stepSeconds;
            int to = toStep * stepSeconds;
            Histogram latencies = new Histogram(3);
            result.bySecond().stream().limit(to).skip(from).forEach(latencies::add);
            return values((cpuMicros.get(toStep) - cpuMicros.get(fromStep)) / 1e3 / (to - from), latencies);
        }

        String title(int fromStep, int toStep) {
            return "seconds " + fromStep * stepSeconds + " to " + toStep * stepSeconds + " after the start";
        }
    }

    private static Map<Metric, Double> values(double cpu, Histogram latencies) {
        return latencies.getTotalCount() == 0
                ? Map.of(CPU, cpu)
                : Map.of(CPU, cpu, Metric.P99, latencies.getValueAtPercentile(99) / 1e6);
    }

    public Measurements run(Comparison comparison) throws IOException, InterruptedException {
        Narrator narrator = comparison.narrator();
        narrator.note("warming up the load generator");
        comparison.withRounds(1).eachTurn(1, cluster -> warmUpGenerator(cluster, narrator));
        var table = new Measurements("phase", CPU, Metric.P99);
        comparison.eachTurn(3, cluster -> run(cluster, table, narrator));
        return table;
    }

    /** Lets this JVM compile the load, with a cluster that is not measured. */
    private static void warmUpGenerator(Cluster cluster, Narrator narrator) throws IOException, InterruptedException {
        cluster.start();
        cluster.awaitReady();
        try (Engine engine = open(cluster.members(), narrator)) {
            engine.run(load("generator", VALUE_BYTES), new Plan(RATE, Duration.ZERO, Duration.ZERO, 10_000, 2_000));
        }
        cluster.kill();
    }

    private void run(Cluster cluster, Measurements table, Narrator narrator) throws IOException, InterruptedException {
        cluster.start();
        cluster.awaitReady();
        String server = cluster.kind().name();
        BiConsumer<String, Map<Metric, Double>> rows = (row, values) -> {
            table.add(row, server, values);
            narrator.note(row + ": " + Metric.describe(values));
        };
        if (phases.contains(Phase.EARLY) || phases.contains(Phase.LATER)) {
            Recording start = steady(cluster, "start", phases.contains(Phase.LATER) ? 8 : 3, narrator);
            if (phases.contains(Phase.EARLY)) {
                rows.accept(start.title(1, 3), start.between(1, 3));
            }
            if (phases.contains(Phase.LATER)) {
                rows.accept(start.title(2, 8), start.between(2, 8));
            }
        }
        if (phases.contains(Phase.WARM)) {
            try (Engine engine = open(cluster.members(), narrator)) {
                Plan plan = Plan.ofTotal(RATE, cluster.kind().isEtcd() ? etcdWrites : writes);
                narrator.finished("writes", engine.run(load("writes", 256), plan));
            }
            rows.accept("warm", steady(cluster, "warm", 4, narrator).between(1, 4));
        }
        if (phases.contains(Phase.ROLLING)) {
            rows.accept("during a rolling restart", roll(cluster, narrator));
        }
        cluster.kill();
    }

    private Recording steady(Cluster cluster, String name, int steps, Narrator narrator)
            throws IOException, InterruptedException {
        int seconds = steps * stepSeconds;
        try (Engine engine = open(cluster.members(), narrator)) {
            // One more second, because the engine does not record the responses after its end.
            var plan = new Plan(RATE, Duration.ZERO, Duration.ofSeconds(seconds + 1L), 0, RATE);
            FutureTask<Result> running = start(engine, name, plan);
            long begin = Ticks.nanos();
            List<Long> cpu = new ArrayList<>();
            for (int second = 0; second <= seconds; second += stepSeconds) {
                Comparison.pause(Duration.ofSeconds(second).minusNanos(Ticks.nanos() - begin));
                cpu.add(cluster.cpuMicros());
            }
            Result result = Exchange.await(running, Duration.ofMinutes(1), name);
            reportFailures(name, result, narrator);
            return new Recording(result, cpu, stepSeconds);
        }
    }

    private Map<Metric, Double> roll(Cluster cluster, Narrator narrator) throws IOException, InterruptedException {
        int leader = cluster.leader();
        Histogram latencies = new Histogram(3);
        double cpu = 0;
        for (int step = 1; step <= cluster.size(); step++) {
            int member = (leader + step) % cluster.size();
            List<ServerProcess> others = new ArrayList<>(cluster.members());
            ServerProcess restarted = others.remove(member);
            String row = "restart " + step;
            try (Engine engine = open(others, narrator)) {
                long before = Cluster.cpuMicros(others);
                var plan = new Plan(RATE, Duration.ZERO, Duration.ZERO, RATE * restartInterval.toSeconds(), RATE);
                FutureTask<Result> running = start(engine, row, plan);
                Comparison.pause(Duration.ofSeconds(1));
                restarted.stop();
                cluster.restart(member);
                if (running.isDone()) {
                    narrator.complain(row + " took longer than --restart-interval");
                }
                Result result = Exchange.await(running, restartInterval.plusMinutes(1), row);
                reportFailures(row, result, narrator);
                cpu += (Cluster.cpuMicros(others) - before) / 1e3 / result.seconds();
                latencies.add(result.latencies());
            }
        }
        return values(cpu / cluster.size(), latencies);
    }

    private static void reportFailures(String name, Result result, Narrator narrator) {
        if (!result.errors().isEmpty() || result.unanswered() > 0) {
            narrator.complain(name + ": " + result.errors() + ", " + result.unanswered() + " without a response");
        }
    }

    private static Engine open(List<ServerProcess> members, Narrator narrator)
            throws IOException, InterruptedException {
        var addresses = members.stream().map(ServerProcess::address).toList();
        return Engine.open(addresses, addresses.size(), Optional::empty, narrator);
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
