// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.bench.load.Engine;
import org.kvorum.bench.load.Load;
import org.kvorum.bench.load.Plan;
import org.kvorum.bench.load.Ticks;
import org.kvorum.client.KvorumClient;

/** A running cluster, and the clients and programs with which operations call it. One thread at a time. */
final class Site implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(10);

    private final double scale;
    private final Narrator narrator;
    private final @Nullable SelfSigned tls;
    private final Map<String, ServerProcess> proxies = new HashMap<>();
    private Cluster cluster;
    private int leader;
    private @Nullable KvorumClient client;

    interface Work {
        void run() throws Exception;
    }

    interface Step {
        void run(int number) throws Exception;
    }

    /** @param scale the factor for the number of calls in each measurement */
    Site(Cluster cluster, @Nullable SelfSigned tls, double scale, Narrator narrator) {
        this.cluster = cluster;
        this.tls = tls;
        this.scale = scale;
        this.narrator = narrator;
    }

    /** Starts the members, from now on with these arguments too. Returns the ms until they serve. */
    double start(List<String> arguments) throws IOException, InterruptedException {
        cluster = cluster.with(arguments);
        cluster.start();
        double seconds = cluster.awaitReady();
        findLeader();
        return 1e3 * seconds;
    }

    int findLeader() throws IOException, InterruptedException {
        disconnect();
        leader = cluster.leader();
        return leader;
    }

    Cluster cluster() {
        return cluster;
    }

    boolean isEtcd() {
        return cluster.kind().isEtcd();
    }

    Path file(String name) {
        return cluster.directory().resolve(name);
    }

    /** Returns the client URL of the leader, to which the clients connect. */
    String url() {
        return cluster.clientUrl(leader);
    }

    KvorumClient client() {
        if (client == null) {
            var builder = KvorumClient.builder().endpoints(url()).timeout(LIMIT);
            client = (tls == null ? builder : builder.trustedCa(tls.authority()).certificate(tls.pem(), tls.pem()))
                    .connect();
        }
        return client;
    }

    /** Connects to the leader if there is one connection, and otherwise to all members. */
    Engine engine(int connections) throws IOException, InterruptedException {
        var members = cluster.addresses();
        return engine(connections == 1 ? List.of(members.get(leader)) : members, connections);
    }

    Engine engine(List<InetSocketAddress> servers, int connections) throws IOException, InterruptedException {
        return Engine.open(servers, connections, Optional::empty, narrator);
    }

    /** Returns the address of {@code gateway} or {@code grpc-proxy}, which runs from the first call on. */
    InetSocketAddress proxy(String command) throws IOException, InterruptedException {
        ServerProcess proxy = proxies.get(command);
        if (proxy == null) {
            Seat seat = Seat.free(1, Ticks.nanos()).getFirst();
            var words = List.of(
                    program("").toString(),
                    command,
                    "start",
                    "--endpoints=" + URI.create(url()).getAuthority(),
                    "--listen-addr=" + URI.create(seat.clientUrl()).getAuthority());
            proxy = ServerProcess.start(command, words, seat.clientAddress(), file(command), narrator::complain);
            proxies.put(command, proxy);
            Cluster.awaitServing(List.of(proxy));
        }
        return proxy.address();
    }

    int scaled(int calls) {
        return (int) Math.max(1, calls * scale);
    }

    static double millis(Work work) throws Exception {
        long start = Ticks.nanos();
        work.run();
        return (Ticks.nanos() - start) / 1e6;
    }

    /** Returns the median time of a step. */
    double median(int calls, Step step) throws Exception {
        List<Double> times = new ArrayList<>();
        while (times.size() < scaled(calls)) {
            times.add(millis(() -> step.run(times.size())));
        }
        return Measurements.median(times).orElseThrow();
    }

    /** Returns the steps per second of threads that each make this many. */
    double rate(int threads, int calls, Step step) throws Exception {
        Callable<Double> thread = () -> median(calls, step);
        try (var executor = Executors.newCachedThreadPool()) {
            double millis = millis(() -> {
                for (var ended : executor.invokeAll(Collections.nCopies(threads, thread))) {
                    ended.get();
                }
            });
            return 1e3 * threads * scaled(calls) / millis;
        }
    }

    /** Returns the requests per second of a load, with ten clients on each connection. */
    double rate(Load load, int clients, int calls) throws IOException, InterruptedException {
        try (Engine engine = engine(Math.ceilDiv(clients, 10))) {
            return engine.runAll(load, Plan.ofTotal(clients, scaled(calls))).perSecond();
        }
    }

    /** Returns the server's program, or the tool whose name has this suffix. */
    Path program(String suffix) {
        return Path.of(cluster.kind().program() + suffix);
    }

    /** Runs etcdctl or kvorumctl, which must print the expected text. */
    void ctl(String expected, String... arguments) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--endpoints=" + url(), "--command-timeout=" + LIMIT.toSeconds() + "s"));
        if (tls != null) {
            all.addAll(List.of("--cacert=" + tls.authority(), "--cert=" + tls.pem(), "--key=" + tls.pem()));
        }
        run(program("ctl"), expected, all);
    }

    /** Runs a program, and returns its output, which must contain the expected text. */
    String run(Path program, String expected, List<String> arguments) throws IOException, InterruptedException {
        var command =
                Stream.concat(Stream.of(program.toString()), arguments.stream()).toList();
        Path log = file("command.log");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean succeeded = process.waitFor(LIMIT) && process.exitValue() == 0;
            String output = Files.readString(log, StandardCharsets.ISO_8859_1);
            check(succeeded && output.contains(expected), String.join(" ", command), output);
            return output;
        } finally {
            process.destroyForcibly();
        }
    }

    /** Sends a POST, or without a body a GET. The response must contain the expected text. */
    void http(String path, String body, String expected) throws IOException {
        var request = URI.create(url() + path).toURL().openConnection();
        request.setReadTimeout((int) LIMIT.toMillis());
        if (!body.isEmpty()) {
            request.setDoOutput(true);
            request.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
        }
        try (var in = request.getInputStream()) {
            String response = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            check(response.contains(expected), path, response);
        }
    }

    /** Waits until the leader has logged a text. */
    void awaitLog(String text) throws IOException {
        await(text, () -> cluster.member(leader).hasLogged(text));
    }

    /** Polls until a condition holds. */
    void await(String what, BooleanSupplier condition) throws IOException {
        for (long start = Ticks.nanos(); !condition.getAsBoolean(); Comparison.pause(Duration.ofMillis(10))) {
            if (Ticks.nanos() - start > LIMIT.toNanos()
                    || !cluster.member(leader).isAlive()) {
                throw new IOException("waited in vain for: " + what);
            }
        }
    }

    static void check(boolean right, String what, Object result) {
        if (!right) {
            String text = result.toString();
            throw new IllegalStateException(
                    what + " has a wrong result: " + text.substring(Math.max(0, text.length() - 500)));
        }
    }

    private void disconnect() {
        if (client != null) {
            client.shutdownNow();
            client = null;
        }
    }

    @Override
    public void close() {
        disconnect();
        proxies.values().forEach(ServerProcess::close);
        cluster.close();
    }
}
