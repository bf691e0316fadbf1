// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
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
import org.kvorum.bench.load.TxnLoad;
import org.kvorum.bench.load.Values;

/**
 * Counts the bytes that a server allocates for each request, as its own metrics report them. The numbers hardly depend
 * on other work of the machine.
 *
 * @param requests the number of requests of each load, which are measured after as many others
 * @param valueBytes size of each value
 */
public record Allocation(long requests, int valueBytes) {

    private static final Metric BYTES = new Metric("bytes/op", 0);
    private static final Metric CPU = new Metric("CPU µs/op", 0);
    private static final String ALLOCATED = "go_memstats_alloc_bytes_total";
    private static final int CLIENTS = 100;
    private static final int CONNECTIONS = 10;
    private static final Keys KEYS = new Keys("allocation/", 10_000);

    Measurements measurements() {
        return new Measurements("load", List.of(BYTES, CPU));
    }

    void run(Cluster cluster, Measurements measurements, Narrator narrator) throws IOException, InterruptedException {
        Values values = new Values(valueBytes, 1);
        cluster.start();
        cluster.awaitReady();
        try (Engine engine = Engine.open(cluster.addresses(), CONNECTIONS, 1, cluster::usage, narrator)) {
            for (Load load : List.of(
                    new PutLoad(KEYS, values, false),
                    new RangeLoad(KEYS, values, false, false),
                    new TxnLoad(new Keys("txn/", KEYS.count()), values))) {
                Plan plan = Plan.ofTotal(CLIENTS, requests);
                engine.run(load, plan);
                long before = allocated(cluster);
                Result result = engine.run(load, plan);
                Map<Metric, Double> counts = new LinkedHashMap<>();
                counts.put(BYTES, (double) (allocated(cluster) - before) / result.operations());
                result.serverCpuMicrosPerOperation().ifPresent(cpu -> counts.put(CPU, cpu));
                measurements.add(load.name(), cluster.kind().name(), counts);
                narrator.finished(load.name(), result);
            }
        }
        cluster.stop();
    }

    private static long allocated(Cluster cluster) throws IOException, InterruptedException {
        long sum = 0;
        for (int member = 0; member < cluster.size(); member++) {
            sum += (long) cluster.metric(member, ALLOCATED);
        }
        return sum;
    }
}
