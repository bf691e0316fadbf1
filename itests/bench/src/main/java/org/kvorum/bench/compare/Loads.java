// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.kvorum.bench.load.Engine;
import org.kvorum.bench.load.Keys;
import org.kvorum.bench.load.Load;
import org.kvorum.bench.load.Plan;
import org.kvorum.bench.load.PutLoad;
import org.kvorum.bench.load.RangeLoad;
import org.kvorum.bench.load.Result;
import org.kvorum.bench.load.Values;

/**
 * Measures a new cluster under puts and then reads, as fast as it allows.
 *
 * @param warmup before each measurement
 * @param duration of each measurement
 */
public record Loads(int members, Duration warmup, Duration duration) {
    private static final Metric MEMORY = new Metric("memory in MB");
    private static final Keys KEYS = new Keys("bench/", 100_000);
    private static final Values VALUES = new Values(256, 1);
    private static final int CLIENTS = 1_000;
    private static final int CONNECTIONS = 100;

    public Measurements run(Comparison comparison) throws IOException, InterruptedException {
        var table = new Measurements("load", Metric.THROUGHPUT, Metric.P99, Metric.CPU_PER_REQUEST, MEMORY);
        Narrator narrator = comparison.narrator();
        comparison.eachTurn(members, cluster -> {
            cluster.start();
            cluster.awaitReady();
            try (Engine engine = Engine.open(cluster.addresses(), CONNECTIONS, cluster::usage, narrator)) {
                engine.fill(KEYS, VALUES);
                for (Load load : List.of(new PutLoad(KEYS, VALUES), new RangeLoad(KEYS))) {
                    Result result = engine.run(load, new Plan(CLIENTS, warmup, duration, 0, 0));
                    result.errors().forEach((status, count) -> narrator.complain(count + " times " + status));
                    Map<Metric, Double> values = new LinkedHashMap<>();
                    values.put(Metric.THROUGHPUT, result.perSecond());
                    values.put(Metric.P99, result.latencyMicros(99) / 1e3);
                    result.serverCpuMicrosPerOperation().ifPresent(cpu -> values.put(Metric.CPU_PER_REQUEST, cpu));
                    cluster.usage().ifPresent(usage -> values.put(MEMORY, usage.residentMb()));
                    String row = load.name() + ", " + members + (members == 1 ? " member" : " members");
                    table.add(row, cluster.kind().name(), values);
                }
            }
            cluster.kill();
        });
        return table;
    }
}
