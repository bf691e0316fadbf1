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
import org.kvorum.bench.load.Values;

/**
 * Measures a new cluster with etcd's tool {@code benchmark}.
 *
 * @param total the requests of each load with 1,000 clients
 */
public record EtcdTool(Path program, int passes, int etcdPasses, int total) {
    private static final Pattern REPORT = Pattern.compile("(?s)Requests/sec:\\s+(\\S+).* 99% in (\\S+) secs");
    private static final int VALUE_BYTES = 256;
    private static final int KEYS = 100_000;
    private static final int WARM_PASSES = 3;

    public Measurements run(Comparison comparison) throws IOException, InterruptedException {
        Measurements table = new Measurements("load", Metric.THROUGHPUT, Metric.CPU_PER_REQUEST);
        comparison.eachTurn(3, cluster -> run(cluster, table, comparison.narrator()));
        return table;
    }

    private void run(Cluster cluster, Measurements table, Narrator narrator) throws IOException, InterruptedException {
        cluster.start();
        cluster.awaitReady();
        try (Engine engine = Engine.open(cluster.addresses(), 1, Optional::empty, narrator)) {
            engine.fill(new Keys("read/", 1), new Values(VALUE_BYTES, 1));
        }
        String server = cluster.kind().name();
        int last = cluster.kind().isEtcd() ? etcdPasses : passes;
        var put = List.of("put", "--sequential-keys", "--key-space-size=" + KEYS, "--val-size=" + VALUE_BYTES);
        var range = List.of("range", "read/0000000000", "--consistency=l");
        Map<String, List<Map<Metric, Double>>> warm = new LinkedHashMap<>();
        for (int pass = 1; pass <= last; pass++) {
            for (List<String> load : List.of(put, range)) {
                for (boolean many : List.of(false, true)) {
                    String row = (load.equals(put) ? "put" : "read") + (many ? ", 1,000 clients" : ", one client");
                    Map<Metric, Double> values = measure(cluster, load, many);
                    narrator.note(row + ", pass " + pass + " of " + last + ": " + Metric.describe(values));
                    if (pass == 1) {
                        table.add("just started: " + row, server, values);
                    } else if (pass > last - WARM_PASSES) {
                        warm.computeIfAbsent(row, key -> new ArrayList<>()).add(values);
                    }
                }
            }
        }
        warm.forEach((row, each) -> table.add("warm: " + row, server, medians(each)));
        cluster.kill();
    }

    private static Map<Metric, Double> medians(List<Map<Metric, Double>> passes) {
        Map<Metric, Double> medians = new LinkedHashMap<>();
        for (Metric metric : passes.get(0).keySet()) {
            List<Double> values = passes.stream().map(pass -> pass.get(metric)).toList();
            medians.put(metric, Measurements.median(values).orElseThrow());
        }
        return medians;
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
        values.put(Metric.CPU_PER_REQUEST, (double) (cluster.cpuMicros() - before) / requests);
        return values;
    }

    /** Reads the tool's report. Its exit status is 0 even if requests have failed. */
    static Map<Metric, Double> parse(String output) throws IOException {
        Matcher report = REPORT.matcher(output);
        if (output.contains("Error distribution") || !report.find()) {
            throw new IOException("benchmark reported errors, or no p99 latency:\n" + output);
        }
        Map<Metric, Double> values = new LinkedHashMap<>();
        values.put(Metric.THROUGHPUT, Double.parseDouble(report.group(1)));
        values.put(Metric.P99, 1e3 * Double.parseDouble(report.group(2)));
        return values;
    }
}
