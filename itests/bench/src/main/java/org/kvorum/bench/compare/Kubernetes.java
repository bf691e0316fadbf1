// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.kvorum.bench.kubernetes.ControlPlane;
import org.kvorum.bench.kubernetes.Outcome;
import org.kvorum.bench.kubernetes.Timing;
import org.kvorum.bench.load.Meter;
import org.kvorum.bench.load.ProcessUsage;

/** Measures one member under the load of a Kubernetes cluster. */
public record Kubernetes(int nodes, Duration duration) {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Kubernetes' compaction interval. The store grows until about then. */
    private static final int FIRST_MINUTES = 5;

    public Kubernetes {
        if (nodes < 1) {
            throw new IllegalArgumentException("the number of nodes must be positive");
        }
    }

    public Measurements run(Comparison comparison) throws IOException, InterruptedException {
        Narrator narrator = comparison.narrator();
        Measurements table = new Measurements("measurement", Metric.VALUE);
        comparison.eachTurn(1, cluster -> {
            cluster.start();
            cluster.awaitReady();
            try (ControlPlane plane = ControlPlane.open(cluster.addresses(), cluster::usage, narrator)) {
                Outcome outcome = plane.run(nodes, new Timing(duration, TIMEOUT));
                rows(outcome)
                        .forEach((row, value) -> table.add(row, cluster.kind().name(), Map.of(Metric.VALUE, value)));
                if (!outcome.completed()) {
                    narrator.complain("too slow for " + nodes + " nodes; the run has ended early");
                }
            }
            cluster.kill();
        });
        return table;
    }

    private static Map<String, Double> rows(Outcome outcome) {
        Map<String, Double> rows = new LinkedHashMap<>();
        List<Meter.Reading> minutes = outcome.minutes();
        rows.put("time until the API servers have listed all keys, in s", outcome.startSeconds());
        if (minutes.size() > 1) {
            rows.put("CPU in the first minute, in ms/s", cpu(minutes.get(0), minutes.get(1)));
        }
        if (minutes.size() > FIRST_MINUTES + 1) {
            rows.put("CPU after the first five minutes, in ms/s", cpu(minutes.get(FIRST_MINUTES), outcome.end()));
        }
        rows.put("p99 latency of writes, in ms", outcome.writeMillis());
        rows.put("p99 latency of consistent reads, in ms", outcome.readMillis());
        rows.put("p99 delay from a write's response to its watch event, in ms", outcome.eventMillis());
        ProcessUsage usage = outcome.end().server();
        if (usage != null) {
            rows.put("memory, in MB", usage.residentMb());
            rows.put("memory without mapped files, in MB", usage.anonymousKb() / 1024.0);
        }
        return rows;
    }

    private static double cpu(Meter.Reading before, Meter.Reading after) {
        Long micros = after.serverCpuMicrosSince(before);
        return micros == null ? Double.NaN : micros / 1e3 / after.secondsSince(before);
    }
}
