// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.kvorum.bench.load.Engine;
import org.kvorum.bench.load.Keys;
import org.kvorum.bench.load.Load;
import org.kvorum.bench.load.Plan;
import org.kvorum.bench.load.PutLoad;
import org.kvorum.bench.load.Result;
import org.kvorum.bench.load.Values;

/** Measures the costs of a small installation with one cluster, in counts and bytes where possible. Needs Linux. */
public final class Small {
    static final Metric VALUE = new Metric("value", 2);

    private static final Keys KEYS = new Keys("small/", 1_000);
    private static final Load PUTS = new PutLoad(KEYS, new Values(500, 1), false);
    private static final int SECTOR_BYTES = 512;

    /** What is measured with a new cluster. */
    public enum Case {
        IDLE(3),
        WRITES(1),
        RESTART(1);

        final int members;

        Case(int members) {
            this.members = members;
        }
    }

    private final Cluster cluster;
    private final Measurements table;
    private final Narrator narrator;

    private Small(Cluster cluster, Measurements table, Narrator narrator) {
        this.cluster = cluster;
        this.table = table;
        this.narrator = narrator;
    }

    /** Starts the cluster, adds the rows of a case to the table, and kills the cluster. */
    static void run(Case measured, Cluster plain, Measurements table, Narrator narrator)
            throws IOException, InterruptedException {
        List<String> flags =
                switch (measured) {
                    case IDLE -> List.of("--auto-repair");
                    case WRITES -> List.of("--backend-batch-interval=2s");
                    default -> List.of();
                };
        try (Cluster cluster = plain.with(plain.kind().name().startsWith(ServerKind.KVORUM) ? flags : List.of())) {
            cluster.start();
            cluster.awaitReady();
            Small small = new Small(cluster, table, narrator);
            switch (measured) {
                case IDLE -> small.idle();
                case WRITES -> small.writes();
                case RESTART -> small.restart();
            }
            cluster.kill();
        }
    }

    private void idle() {
        int seconds = 30;
        narrator.note("idle for " + (60 + seconds) + " s");
        Comparison.pause(Duration.ofMinutes(1));
        long before = cluster.usage().orElseThrow().cpuMicros();
        Comparison.pause(Duration.ofSeconds(seconds));
        long micros = cluster.usage().orElseThrow().cpuMicros() - before;
        add("idle CPU of each member, ms/s", micros / 1e3 / seconds / cluster.size());
    }

    private void writes() throws IOException, InterruptedException {
        send(PUTS, cluster.addresses(), 1, 1_000, 0);
        send(PUTS, cluster.addresses(), 1, 60, 10);
        long device = deviceBytes();
        long process = processBytes();
        Result result = send(PUTS, cluster.addresses(), 1, 300, 10);
        add("written to the device at 10 puts/s, kB/s", (deviceBytes() - device) / 1e3 / result.seconds());
        add("write_bytes for each put, kB", (processBytes() - process) / 1e3 / result.operations());
    }

    private long deviceBytes() throws IOException {
        Path device = Path.of(Files.getFileStore(cluster.directory()).name());
        if (!Files.exists(device)) {
            throw new IOException(cluster.directory() + " is not on a block device; choose another one with --temp");
        }
        Path stat = Path.of("/sys/class/block/" + device.toRealPath().getFileName(), "stat");
        return SECTOR_BYTES * Long.parseLong(Files.readString(stat).strip().split(" +", -1)[6]);
    }

    private long processBytes() throws IOException {
        String io = Files.readString(Path.of("/proc/" + cluster.member(0).pid(), "io"));
        return Long.parseLong(io.replaceAll("(?s).*\nwrite_bytes: (\\d+).*", "$1"));
    }

    private void restart() throws IOException, InterruptedException {
        send(PUTS, cluster.addresses(), 10, 1_000, 0);
        cluster.stop();
        boolean version1 = Files.isDirectory(Path.of("/sys/fs/cgroup/cpu"));
        Path parent = Path.of("/sys/fs/cgroup", version1 ? "cpu" : "");
        if (!Files.isWritable(parent)) {
            narrator.complain("restart is skipped: cannot create a control group in " + parent);
            return;
        }
        Path group = Files.createTempDirectory(parent, "kvorum-bench");
        Cluster limited = cluster.behind(List.of("sh", "-c", "echo $$ >$0 && exec \"$@\"", group + "/cgroup.procs"));
        try {
            Files.writeString(group.resolve(version1 ? "cpu.cfs_quota_us" : "cpu.max"), "25000");
            limited.start();
            add("restart with 0.25 CPU, s", limited.awaitReady().allMillis() / 1e3);
        } finally {
            limited.kill();
            Files.delete(group);
        }
    }

    /** With a rate of 0, each client sends its next request as soon as it has a response. */
    private Result send(Load load, List<InetSocketAddress> servers, int clients, long count, double rate)
            throws IOException, InterruptedException {
        try (Engine engine = Engine.open(servers, servers.size(), 1, cluster::usage, narrator)) {
            Result result = engine.run(load, new Plan(clients, Duration.ZERO, Duration.ZERO, count, rate, 1));
            narrator.finished(load.name(), result);
            return result;
        }
    }

    private void add(String row, double value) {
        table.add(row, cluster.kind().name(), Map.of(VALUE, value));
    }
}
