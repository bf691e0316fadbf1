// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.kvorum.bench.load.Engine;
import org.kvorum.bench.load.Keys;
import org.kvorum.bench.load.Plan;
import org.kvorum.bench.load.Progress;
import org.kvorum.bench.load.PutLoad;
import org.kvorum.bench.load.RangeLoad;
import org.kvorum.bench.load.Result;
import org.kvorum.bench.load.Values;
import org.kvorum.bench.load.WatchFanout;

/**
 * Measures a new cluster under loads that run as fast as it allows.
 *
 * @param names the loads, which follow each other on the same cluster
 * @param warmup before each measurement
 * @param duration of each measurement
 */
public record Loads(List<String> names, int members, int watchers, Duration warmup, Duration duration) {

    private static final String FANOUT = "watch-fanout";
    private static final List<String> NAMES = List.of("put", "read", FANOUT);
    private static final Metric MEMORY = new Metric("memory in MB");
    private static final Keys KEYS = new Keys("bench/", 100_000);
    private static final int VALUE_BYTES = 256;
    private static final int CLIENTS = 1_000;
    private static final int CONNECTIONS = 100;
    private static final int WATCH_STREAMS = 100;

    /** One of them is for the puts. */
    private static final int WATCH_CONNECTIONS = 11;

    public Loads {
        if (!NAMES.containsAll(names)) {
            throw new IllegalArgumentException("--loads has " + names + ", but the loads are " + NAMES);
        }
    }

    public Measurements run(Comparison comparison) throws IOException, InterruptedException {
        var table = new Measurements("load", Metric.THROUGHPUT, Metric.P99, Metric.CPU_PER_REQUEST, MEMORY);
        comparison.eachTurn(members, cluster -> {
            cluster.start();
            cluster.awaitReady();
            for (String name : names) {
                Result result = run(name, cluster, comparison.narrator());
                comparison.narrator().finished(name, result);
                Map<Metric, Double> values = new LinkedHashMap<>();
                values.put(Metric.THROUGHPUT, result.perSecond());
                values.put(Metric.P99, result.latencyMicros(99) / 1e3);
                result.serverCpuMicrosPerOperation().ifPresent(cpu -> values.put(Metric.CPU_PER_REQUEST, cpu));
                cluster.usage().ifPresent(usage -> values.put(MEMORY, usage.residentMb()));
                table.add(
                        name + ", " + members + (members == 1 ? " member" : " members"),
                        cluster.kind().name(),
                        values);
            }
            cluster.kill();
        });
        return table;
    }

    private Result run(String name, Cluster cluster, Progress progress) throws IOException, InterruptedException {
        int connections = name.equals(FANOUT) ? WATCH_CONNECTIONS : CONNECTIONS;
        Plan plan = new Plan(CLIENTS, warmup, duration, 0, 0);
        Values values = new Values(VALUE_BYTES, 1);
        try (Engine engine = Engine.open(cluster.addresses(), connections, cluster::usage, progress)) {
            return switch (name) {
                case "put" -> engine.run(new PutLoad(KEYS, values), plan);
                case "read" -> {
                    engine.fill(KEYS, values);
                    yield engine.run(new RangeLoad(KEYS), plan);
                }
                default -> new WatchFanout("watched", watchers, WATCH_STREAMS, VALUE_BYTES, 1).run(engine, plan);
            };
        }
    }
}
