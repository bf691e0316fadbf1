// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.kvorum.bench.load.Result;

/**
 * Compares everything that users notice first, in one table: the memory of an idle server, the first seconds after a
 * start, and the same server under full load after a warm-up.
 *
 * @param cold the load after a start
 * @param warm the names of the other loads
 */
public record Overview(Cold cold, List<String> warm) {

    /** The requests per second. */
    public static final Metric THROUGHPUT = Cold.THROUGHPUT;

    /** The resident memory of all members. */
    public static final Metric RSS = new Metric("RSS MB", 0);

    private static final Metric CPU = new Metric("CPU µs/op", 0);
    private static final Duration IDLE = Duration.ofSeconds(10);
    private static final double KB_PER_MB = 1024;

    public Overview {
        warm = List.copyOf(warm);
    }

    /** Returns an empty table. */
    public static Measurements measurements() {
        return new Measurements("what", List.of(Cold.THROUGHPUT, Cold.P50, Cold.P99, CPU, RSS));
    }

    void run(Cluster cluster, Loads loads, Measurements measurements, Narrator narrator)
            throws IOException, InterruptedException {
        String server = cluster.kind().name();
        int size = cluster.size();
        String members = size == 1 ? "" : ", " + size + " members";
        cold.run(
                cluster,
                narrator,
                result -> measurements.add(
                        result.load() + ", " + cold.ratePerSecond() + "/s, first 5 s" + members,
                        server,
                        values(result, Cold.firstSeconds(result))));
        cluster.start();
        cluster.awaitReady();
        Comparison.pause(IDLE);
        cluster.usage()
                .ifPresent(usage ->
                        measurements.add("idle" + members, server, Map.of(RSS, usage.residentKb() / KB_PER_MB)));
        for (String name : warm) {
            Result result = loads.run(name, cluster, narrator);
            narrator.finished(name, result);
            measurements.add(name + members, server, values(result, result.latencies()));
        }
        cluster.stop();
    }

    private static Map<Metric, Double> values(Result result, Histogram latencies) {
        Map<Metric, Double> values = new LinkedHashMap<>();
        values.put(Cold.THROUGHPUT, result.perSecond());
        values.put(Cold.P50, latencies.getValueAtPercentile(50) / 1e6);
        values.put(Cold.P99, latencies.getValueAtPercentile(99) / 1e6);
        result.serverCpuMicrosPerOperation().ifPresent(cpu -> values.put(CPU, cpu));
        if (result.server() != null) {
            values.put(RSS, result.server().residentKb() / KB_PER_MB);
        }
        return values;
    }
}
