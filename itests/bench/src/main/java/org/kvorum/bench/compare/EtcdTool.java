// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.kvorum.bench.load.Engine;
import org.kvorum.bench.load.Keys;
import org.kvorum.bench.load.PutLoad;
import org.kvorum.bench.load.Values;

/**
 * Measures a new cluster with etcd's tool {@code benchmark}.
 *
 * @param total the requests of each load with 1,000 clients
 */
public record EtcdTool(Path program, int passes, int etcdPasses, int total, int keySpace) {
    private static final Metric CPU = new Metric("CPU µs/op", 0);
    private static final List<Metric> METRICS = List.of(Cold.THROUGHPUT, Cold.P99, CPU);
    private static final Pattern REPORT = Pattern.compile("(?s)Requests/sec:\\s+(\\S+).* 99% in (\\S+) secs");
    private static final int VALUE_BYTES = 256;
    private static final int WARM_PASSES = 3;

    Measurements measurements() {
        return new Measurements("load", METRICS);
    }

    void run(Cluster cluster, Measurements table, Narrator narrator) throws IOException, InterruptedException {
        cluster.start();
        cluster.awaitReady();
        try (Engine engine = Engine.open(cluster.addresses(), 1, 1, Optional::empty, narrator)) {
            engine.runAll(new PutLoad(new Keys("read/", 1), new Values(VALUE_BYTES, 1), true), 1);
        }
        String server = cluster.kind().name();
        int last = server.equals(ServerKind.ETCD) ? etcdPasses : passes;
        var put = List.of("put", "--sequential-keys", "--key-space-size=" + keySpace, "--val-size=" + VALUE_BYTES);
        var range = List.of("range", "read/0000000000", "--consistency=l");
        Measurements warm = measurements();
        for (int pass = 1; pass <= last; pass++) {
            for (List<String> load : List.of(put, range)) {
                for (boolean many : List.of(false, true)) {
                    String row = load.get(0) + (many ? "-1000" : "-1");
                    Map<Metric, Double> values = measure(cluster, load, many);
                    narrator.note(row + ", pass " + pass + ": " + Metric.describe(values));
                    if (pass == 1) {
                        table.add(row + ", first pass", server, values);
                    } else if (pass > last - WARM_PASSES) {
                        warm.add(row + ", warm", server, values);
                    }
                }
            }
        }
        Map<String, Map<Metric, Double>> medians = new LinkedHashMap<>();
        for (Metric metric : METRICS) {
            warm.medians(metric, server)
                    .forEach((row, median) -> medians.computeIfAbsent(row, key -> new LinkedHashMap<>())
                            .put(metric, median));
        }
        medians.forEach((row, values) -> table.add(row, server, values));
        cluster.kill();
    }

    private Map<Metric, Double> measure(Cluster cluster, List<String> load, boolean many)
            throws IOException, InterruptedException {
        int requests = many ? total : total / 20;
        IntStream members = many ? IntStream.range(0, cluster.size()) : IntStream.of(cluster.leader());
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(load);
        command.add("--endpoints=" + members.mapToObj(cluster::clientUrl).collect(Collectors.joining(",")));
        command.addAll(List.of("--precise", "--total=" + requests));
        if (many) {
            command.addAll(List.of("--clients=1000", "--conns=100"));
        }
        long before = cluster.cpuMicros();
        Path output = cluster.directory().resolve("benchmark.log");
        Process tool = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            if (!tool.waitFor(10, TimeUnit.MINUTES) || tool.exitValue() != 0) {
                throw new IOException(String.join(" ", command) + " failed or timed out; see " + output);
            }
        } finally {
            tool.destroyForcibly();
        }
        Map<Metric, Double> values = parse(Files.readString(output));
        values.put(CPU, (double) (cluster.cpuMicros() - before) / requests);
        return values;
    }

    /** Reads the tool's report. Its exit status is 0 even if requests have failed. */
    static Map<Metric, Double> parse(String output) throws IOException {
        Matcher report = REPORT.matcher(output);
        if (output.contains("Error distribution") || !report.find()) {
            throw new IOException("benchmark reported errors, or no p99 latency:\n" + output);
        }
        Map<Metric, Double> values = new LinkedHashMap<>();
        values.put(Cold.THROUGHPUT, Double.parseDouble(report.group(1)));
        values.put(Cold.P99, 1e3 * Double.parseDouble(report.group(2)));
        return values;
    }
}
