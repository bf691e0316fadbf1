// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.kvorum.bench.load.Engine;
import org.kvorum.bench.load.Keys;
import org.kvorum.bench.load.Load;
import org.kvorum.bench.load.Plan;
import org.kvorum.bench.load.PutLoad;
import org.kvorum.bench.load.RangeLoad;
import org.kvorum.bench.load.Result;
import org.kvorum.bench.load.Values;

/**
 * Measures how fast a server is immediately after its start: a fixed rate of requests begins with the first response.
 * The data is there already, because a server that has just written it would not be cold.
 *
 * @param loads the names of the loads to run, some of {@link #LOADS}
 * @param ratePerSecond requests a second; 0 for as many as 1,000 clients can make
 * @param duration of the load after each start
 * @param valueBytes size of each value
 */
public record Cold(List<String> loads, int ratePerSecond, Duration duration, int valueBytes) {
    /** The names of all loads. */
    public static final List<String> LOADS = List.of("put", "range");

    static final Metric THROUGHPUT = new Metric("ops/s", 0);
    static final Metric P50 = new Metric("p50 ms", 1);
    static final Metric P99 = new Metric("p99 ms", 1);
    static final Metric LONGEST = new Metric("longest ms", 0);
    private static final Metric CPU = new Metric("CPU µs/op", 0);

    private static final int CONNECTIONS = 10;
    private static final int FULL_LOAD_CONNECTIONS = 100;
    private static final int FULL_LOAD_CLIENTS = 1000;
    private static final int FIRST_SECONDS = 5;
    private static final Keys KEYS = new Keys("cold/", 10_000);

    Measurements measurements() {
        return new Measurements("load", List.of(THROUGHPUT, P50, P99, LONGEST, CPU));
    }

    /** Returns the name of the row for one second of a load, counted from 1. */
    static String row(String load, int second) {
        return load + ", second " + second;
    }

    /** Writes the keys, and runs each load after a start of its own. Stops the cluster. */
    void run(Cluster cluster, Narrator narrator, Consumer<Result> results) throws IOException, InterruptedException {
        Values values = new Values(valueBytes, 1);
        cluster.start();
        cluster.awaitReady();
        try (Engine engine = Engine.open(cluster.addresses(), CONNECTIONS, 1, cluster::usage, narrator)) {
            new RangeLoad(KEYS, values, false, true).prepare(engine, 1);
        }
        cluster.stop();
        for (Load load : List.of(new PutLoad(KEYS, values, false), new RangeLoad(KEYS, values, false, false))) {
            if (!loads.contains(load.name())) {
                continue;
            }
            cluster.start();
            cluster.awaitReady();
            results.accept(run(load, cluster, narrator));
            cluster.stop();
        }
    }

    private Result run(Load load, Cluster cluster, Narrator narrator) throws IOException, InterruptedException {
        boolean full = ratePerSecond == 0;
        try (Engine engine = Engine.open(
                cluster.addresses(), full ? FULL_LOAD_CONNECTIONS : CONNECTIONS, 1, cluster::usage, narrator)) {
            // As many clients as requests a second, so that a server may stop for a second.
            int clients = full ? FULL_LOAD_CLIENTS : ratePerSecond;
            Result result = engine.run(load, new Plan(clients, Duration.ZERO, duration, 0, ratePerSecond, 1));
            narrator.finished(load.name(), result);
            return result;
        }
    }

    /** Adds a row for the first seconds together, and one for each complete second. */
    void add(Result result, ServerKind kind, Measurements measurements) {
        Map<Metric, Double> whole = values(firstSeconds(result));
        result.serverCpuMicrosPerOperation().ifPresent(cpu -> whole.put(CPU, cpu));
        measurements.add(result.load() + ", first " + FIRST_SECONDS + " s", kind.name(), whole);
        List<Histogram> seconds = result.bySecond();
        for (int second = 0; second < Math.min(seconds.size(), duration.toSeconds()); second++) {
            Map<Metric, Double> values = values(seconds.get(second));
            values.put(THROUGHPUT, (double) seconds.get(second).getTotalCount());
            measurements.add(row(result.load(), second + 1), kind.name(), values);
        }
    }

    /** Returns the latencies of the first five seconds. */
    static Histogram firstSeconds(Result result) {
        List<Histogram> seconds = result.bySecond();
        Histogram first = new Histogram(seconds.get(0));
        seconds.subList(0, Math.min(FIRST_SECONDS, seconds.size())).forEach(first::add);
        return first;
    }

    static Map<Metric, Double> values(Histogram latencies) {
        Map<Metric, Double> values = new LinkedHashMap<>();
        if (latencies.getTotalCount() == 0) {
            return values;
        }
        values.put(P50, latencies.getValueAtPercentile(50) / 1e6);
        values.put(P99, latencies.getValueAtPercentile(99) / 1e6);
        values.put(LONGEST, latencies.getMaxValue() / 1e6);
        return values;
    }
}
