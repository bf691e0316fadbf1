// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.kvorum.bench.load.Engine;
import org.kvorum.bench.load.Keys;
import org.kvorum.bench.load.ProcessUsage;
import org.kvorum.bench.load.Values;

/**
 * Measures the cost of a start and the cost of an idle member. Needs Linux.
 *
 * @param starts how often each server starts with an empty data directory
 * @param idle how long the idle CPU usage is measured
 */
public record Startup(int starts, Duration idle) {

    private static final Keys KEYS = new Keys("cold/", 10_000);
    private static final int VALUE_BYTES = 256;
    private static final int CONNECTIONS = 10;

    /** Receives one figure of a cluster. */
    private interface Rows {
        void add(Cluster cluster, String row, double value);
    }

    public Measurements run(Comparison comparison) throws IOException, InterruptedException {
        Narrator narrator = comparison.narrator();
        Measurements table = new Measurements("measurement", Metric.VALUE);
        Rows rows = (cluster, row, value) -> {
            table.add(row, cluster.kind().name(), Map.of(Metric.VALUE, value));
            narrator.note(row + ": " + Metric.format(value));
        };
        Comparison once = comparison.withRounds(1);
        comparison.withRounds(starts).eachTurn(1, cluster -> start(cluster, rows));
        once.eachTurn(1, cluster -> limitedRestart(cluster, rows, narrator));
        comparison.eachTurn(1, cluster -> {
            fill(cluster, KEYS, narrator);
            idleMemory(cluster, rows);
        });
        once.eachTurn(3, cluster -> idleCpu(cluster, rows, narrator));
        return table;
    }

    private static void start(Cluster cluster, Rows rows) throws IOException, InterruptedException {
        cluster.start();
        double seconds = cluster.awaitReady();
        ProcessUsage usage = cluster.usage().orElseThrow();
        rows.add(cluster, "time from the start to the first read, in s", seconds);
        rows.add(cluster, "CPU time until the first read, in s", usage.cpuMicros() / 1e6);
        rows.add(cluster, "memory at the first read, in MB", usage.residentMb());
        cluster.stop();
    }

    /** Writes keys, and stops the cluster: the measurements begin with a restart. */
    private static void fill(Cluster cluster, Keys keys, Narrator narrator) throws IOException, InterruptedException {
        cluster.start();
        cluster.awaitReady();
        try (Engine engine = Engine.open(cluster.addresses(), CONNECTIONS, cluster::usage, narrator)) {
            engine.fill(keys, new Values(VALUE_BYTES, 1));
        }
        cluster.stop();
    }

    private void idleMemory(Cluster cluster, Rows rows) throws IOException, InterruptedException {
        cluster.start();
        cluster.awaitReady();
        Comparison.pause(idle.dividedBy(3));
        rows.add(
                cluster,
                "idle memory with 10,000 keys, in MB",
                cluster.usage().orElseThrow().residentMb());
        cluster.stop();
    }

    private void idleCpu(Cluster plain, Rows rows, Narrator narrator) throws IOException, InterruptedException {
        try (Cluster cluster = plain.kind().isEtcd() ? plain : plain.with(List.of("--auto-repair"))) {
            cluster.start();
            cluster.awaitReady();
            narrator.note("idle for " + 3 * idle.toSeconds() + " s");
            Comparison.pause(idle.multipliedBy(2));
            long before = cluster.cpuMicros();
            Comparison.pause(idle);
            double micros = (double) (cluster.cpuMicros() - before) / cluster.size();
            rows.add(cluster, "idle CPU of each of three members, in ms/s", micros / idle.toMillis());
            cluster.kill();
        }
    }

    private static void limitedRestart(Cluster cluster, Rows rows, Narrator narrator)
            throws IOException, InterruptedException {
        fill(cluster, new Keys("small/", 1_000), narrator);
        boolean version1 = Files.isDirectory(Path.of("/sys/fs/cgroup/cpu"));
        Path parent = Path.of("/sys/fs/cgroup", version1 ? "cpu" : "");
        if (!Files.isWritable(parent)) {
            narrator.complain("the restart with 0.25 CPU is skipped: cannot create a control group in " + parent);
            return;
        }
        Path group = Files.createTempDirectory(parent, "kvorum-bench");
        Cluster limited = cluster.behind(List.of("sh", "-c", "echo $$ >$0 && exec \"$@\"", group + "/cgroup.procs"));
        try {
            Files.writeString(group.resolve(version1 ? "cpu.cfs_quota_us" : "cpu.max"), "25000");
            limited.start();
            rows.add(cluster, "time from a restart to the first read with 0.25 cores, in s", limited.awaitReady());
        } finally {
            limited.kill();
            Files.delete(group);
        }
    }
}
