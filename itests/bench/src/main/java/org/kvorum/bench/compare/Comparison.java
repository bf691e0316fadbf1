// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.kvorum.bench.load.ProcessUsage;
import org.kvorum.bench.load.Result;
import org.kvorum.bench.load.Ticks;

/** The experiments that compare servers. Only one server, or one cluster, runs at a time. */
public final class Comparison {

    private static final Metric THROUGHPUT = new Metric("ops/s", 0);
    private static final Metric P50 = new Metric("p50 µs", 0);
    private static final Metric P99 = new Metric("p99 µs", 0);
    private static final Metric P999 = new Metric("p99.9 µs", 0);
    private static final Metric CPU = new Metric("CPU µs/op", 2);
    private static final Metric CLIENT_CPU = new Metric("client µs/op", 2);
    private static final Metric RSS = new Metric("RSS MB", 0);
    private static final Metric STORE = new Metric("store MB", 0);
    private static final List<Metric> RSS_OF_EACH =
            List.of(new Metric("leader", 0), new Metric("follower", 0), new Metric("least follower", 0));

    private static final Metric START = new Metric("start ms", 0);
    private static final Metric FIRST_PUT = new Metric("first put ms", 0);
    private static final Metric START_CPU = new Metric("start CPU ms", 0);
    private static final Metric STOP = new Metric("stop ms", 0);
    private static final Metric RSS_AT_START = new Metric("RSS MB at first read", 0);

    private static final double KB_PER_MB = 1024;
    private static final Duration GENERATOR_WARMUP = Duration.ofSeconds(5);

    private final Rounds rounds;
    private final int members;
    private final Path directory;
    private final Loads loads;
    private final Narrator narrator;

    /**
     * Creates the experiments without starting anything.
     *
     * @param members the number of members in each server's cluster
     * @param directory for the servers' data, which is deleted when it is no longer needed
     */
    public Comparison(Rounds rounds, int members, Path directory, Loads loads, Narrator narrator) {
        this.rounds = rounds;
        this.members = members;
        this.directory = directory;
        this.loads = loads;
        this.narrator = narrator;
    }

    /** In each round, starts each server with an empty data directory and runs the named loads in order. */
    public Measurements loads(List<String> names) throws IOException, InterruptedException {
        List<Metric> metrics = new ArrayList<>(List.of(THROUGHPUT, P50, P99, P999, CPU, CLIENT_CPU, STORE, RSS));
        metrics.addAll(RSS_OF_EACH.subList(0, members == 1 ? 0 : Math.min(members, RSS_OF_EACH.size())));
        Measurements measurements = new Measurements("load", metrics);
        rounds.run((kind, round) -> {
            narrator.turn(kind, round);
            delete(home(kind));
            try (Cluster cluster = cluster(kind)) {
                cluster.start();
                cluster.awaitReady();
                for (String name : names) {
                    Result result = loads.run(name, cluster, narrator);
                    measurements.add(name, kind.name(), values(result, cluster));
                    narrator.finished(name, result);
                }
                cluster.stop();
            }
            delete(home(kind));
        });
        return measurements;
    }

    private static Map<Metric, Double> values(Result result, Cluster cluster) throws IOException, InterruptedException {
        Map<Metric, Double> values = new LinkedHashMap<>();
        values.put(THROUGHPUT, result.perSecond());
        values.put(P50, result.latencyMicros(50));
        values.put(P99, result.latencyMicros(99));
        values.put(P999, result.latencyMicros(99.9));
        result.serverCpuMicrosPerOperation().ifPresent(cpu -> values.put(CPU, cpu));
        values.put(CLIENT_CPU, result.clientCpuMicrosPerOperation());
        List<Path> data = cluster.dataDirectories().toList();
        List<Path> wals = data.stream().map(each -> each.resolve("member/wal")).toList();
        values.put(STORE, DiskUsage.megabytes(data) - DiskUsage.megabytes(wals));
        ProcessUsage usage = result.server();
        if (usage != null) {
            values.put(RSS, usage.residentKb() / KB_PER_MB);
        }
        List<ProcessUsage> each = cluster.usages();
        if (each.size() > 1) {
            ProcessUsage leader = each.get(cluster.leader());
            List<ProcessUsage> followers = new ArrayList<>(each);
            followers.remove(leader);
            followers.sort(Comparator.comparingLong(ProcessUsage::residentKb).reversed());
            followers.add(0, leader);
            for (int i = 0; i < Math.min(followers.size(), RSS_OF_EACH.size()); i++) {
                values.put(RSS_OF_EACH.get(i), followers.get(i).residentKb() / KB_PER_MB);
            }
        }
        return values;
    }

    /**
     * In each round, starts each server on an empty data directory. One more start before the first round is not
     * measured.
     */
    public Measurements coldStart() throws IOException, InterruptedException {
        Measurements measurements = startMeasurements();
        for (ServerKind kind : rounds.servers()) {
            narrator.note("first start of " + kind.name() + ", not measured");
            try (Cluster cluster = cluster(kind)) {
                startAndStop(cluster);
            }
        }
        eachTurn(cluster ->
                measurements.add("cold start" + ofMembers(), cluster.kind().name(), startAndStop(cluster)));
        return measurements;
    }

    private String ofMembers() {
        return members == 1 ? "" : " of " + members;
    }

    private Measurements startMeasurements() {
        List<Metric> metrics = new ArrayList<>(List.of(START, START.least("least"), START.most("most")));
        if (members > 1) {
            metrics.add(FIRST_PUT);
        }
        metrics.addAll(List.of(START_CPU, RSS_AT_START, STOP));
        return new Measurements("what", metrics);
    }

    private Map<Metric, Double> startAndStop(Cluster cluster) throws IOException, InterruptedException {
        Map<Metric, Double> values = new LinkedHashMap<>();
        cluster.start();
        Cluster.Start start = cluster.awaitReady();
        values.put(START, start.allMillis());
        if (members > 1) {
            values.put(FIRST_PUT, start.firstPutMillis());
        }
        cluster.usage().ifPresent(usage -> {
            values.put(START_CPU, usage.cpuMicros() / 1e3);
            values.put(RSS_AT_START, usage.residentKb() / KB_PER_MB);
        });
        values.put(STOP, cluster.stop());
        narrator.note(String.format(Locale.ROOT, "started in %.0f ms", start.allMillis()));
        return values;
    }

    /** Runs etcd's tool on each server. Each round uses a new cluster. */
    public Measurements etcdTool(EtcdTool tool) throws IOException, InterruptedException {
        Measurements measurements = tool.measurements();
        eachTurn(cluster -> tool.run(cluster, measurements, narrator));
        return measurements;
    }

    /** Puts the everyday load on each server. Each round uses a new cluster. */
    public Measurements everyday(Everyday everyday) throws IOException, InterruptedException {
        narrator.note("warming up the load generator");
        for (ServerKind kind : rounds.servers()) {
            with(1, loads).withNewCluster(kind, cluster -> Everyday.warmUpGenerator(cluster, narrator));
        }
        Measurements measurements = everyday.measurements();
        eachTurn(cluster -> everyday.run(cluster, measurements, narrator));
        return measurements;
    }

    /** Causes each fault in a new cluster of each server, in each round. */
    public Failover.Results failover(Failover failover) throws IOException, InterruptedException {
        Failover.Results results = failover.results();
        try (Network network = Network.open(members)) {
            for (Fault fault : failover.possible(network, narrator)) {
                rounds.run((kind, round) -> {
                    narrator.turn(kind, round);
                    List<Seat> seats = network.place(Seat.free(members, Ticks.nanos()));
                    try (var cluster =
                            new Cluster(failover.prepared(kind, fault), seats, home(kind), narrator::complain)) {
                        failover.run(cluster, fault, network, results, narrator);
                        cluster.kill();
                    }
                    delete(home(kind));
                });
            }
        }
        return results;
    }

    /** Measures the restore of each server. */
    public Measurements backups(Backups backups) throws IOException, InterruptedException {
        Measurements measurements = backups.measurements();
        eachTurn(cluster -> backups.measureRestore(cluster, loads, measurements, narrator));
        return measurements;
    }

    /**
     * Measures the first seconds after a start. One turn of each server before the first round warms up the load
     * generator.
     */
    public Measurements cold(Cold cold) throws IOException, InterruptedException {
        warmUpGenerator(cold);
        Measurements measurements = cold.measurements();
        rounds.run((kind, round) -> {
            narrator.turn(kind, round);
            cold(cold, kind, measurements);
        });
        return measurements;
    }

    private void warmUpGenerator(Cold cold) throws IOException, InterruptedException {
        Cold shorter = new Cold(cold.loads(), cold.ratePerSecond(), GENERATOR_WARMUP, cold.valueBytes());
        for (ServerKind kind : rounds.servers()) {
            narrator.note("warming up the load generator with " + kind.name());
            cold(shorter, kind, cold.measurements());
        }
    }

    private void cold(Cold cold, ServerKind kind, Measurements measurements) throws IOException, InterruptedException {
        withNewCluster(kind, cluster -> cold.run(cluster, narrator, result -> cold.add(result, kind, measurements)));
    }

    /** Puts the load of Kubernetes on each server. Each round uses a new cluster. */
    public Measurements kubernetes(Kubernetes kubernetes) throws IOException, InterruptedException {
        Measurements measurements = kubernetes.measurements();
        eachTurn(cluster -> {
            cluster.start();
            cluster.awaitReady();
            Kubernetes.Store store = new Kubernetes.Store(
                    cluster.kind().name(),
                    cluster.addresses(),
                    cluster::usage,
                    cluster.dataDirectories().toList());
            kubernetes.run(store, measurements, narrator);
            cluster.kill();
        });
        return measurements;
    }

    /** Puts the load of Kubernetes on a store that runs already. */
    public Measurements kubernetes(Kubernetes kubernetes, Kubernetes.Store store)
            throws IOException, InterruptedException {
        Measurements measurements = kubernetes.measurements();
        kubernetes.run(store, measurements, narrator);
        return measurements;
    }

    /** Fills each server with much data, and measures its costs. Its data is deleted before the next one begins. */
    public Measurements large(Large large) throws IOException, InterruptedException {
        Measurements measurements = large.measurements();
        eachTurn(cluster -> large.run(cluster, measurements, narrator));
        return measurements;
    }

    /** Measures the costs of a small installation. */
    public Measurements small(List<Small.Case> cases) throws IOException, InterruptedException {
        Measurements measurements = new Measurements("what", List.of(Small.VALUE));
        for (Small.Case each : cases) {
            with(each.members, loads).eachTurn(cluster -> Small.run(each, cluster, measurements, narrator));
        }
        return measurements;
    }

    /** Compares cold and warm servers, and adds the results to the table. */
    public void overview(Overview overview, Measurements measurements) throws IOException, InterruptedException {
        if (!overview.cold().loads().isEmpty()) {
            warmUpGenerator(overview.cold());
        }
        eachTurn(cluster -> overview.run(cluster, loads, measurements, narrator));
    }

    /** Returns the same experiments with clusters of another size, and other loads. */
    public Comparison with(int otherMembers, Loads otherLoads) {
        return new Comparison(rounds, otherMembers, directory, otherLoads, narrator);
    }

    /** An experiment with a new cluster. */
    private interface Experiment {
        void run(Cluster cluster) throws IOException, InterruptedException;
    }

    /** Runs the experiment with each server in each round. */
    private void eachTurn(Experiment experiment) throws IOException, InterruptedException {
        rounds.run((kind, round) -> {
            narrator.turn(kind, round);
            withNewCluster(kind, experiment);
        });
    }

    private void withNewCluster(ServerKind kind, Experiment experiment) throws IOException, InterruptedException {
        delete(home(kind));
        try (Cluster cluster = cluster(kind)) {
            experiment.run(cluster);
        }
        delete(home(kind));
    }

    static void pause(Duration time) {
        CompletableFuture<Void> never = new CompletableFuture<>();
        never.completeOnTimeout(null, time.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    private Path home(ServerKind kind) {
        return directory.resolve(kind.name());
    }

    private Cluster cluster(ServerKind kind) throws IOException {
        return new Cluster(kind, Seat.free(members, Ticks.nanos()), home(kind), narrator::complain);
    }

    static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
