// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.ShortLived;
import org.kvorum.proto.etcdserverpb.DeleteRangeRequest;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.StatusResponse;

/**
 * A member with a data set, for one case after another. The data is written once. After a case that has changed
 * something or has failed, the next one gets a new process on a copy of the original data directory.
 */
final class Fixture implements AutoCloseable {
    /** What the launcher chooses in a container of 256 MiB, the smallest that needs no options. */
    private static final String JAVA_OPTIONS =
            ShortLived.JAVA_OPTIONS + " -Xmx128m -XX:MaxDirectMemorySize=160m -Dio.netty.maxDirectMemory=" + (32 << 20);

    /** For the timers of a member, which run during every case. */
    private static final long IDLE_STEPS_PER_SECOND = 200_000;

    private final Path directory;
    private final String firstEngine;
    private final Data data;
    private final List<String> commonFlags =
            new ArrayList<>(List.of("--unsafe-no-fsync", "--console-web", "--quota-backend-bytes=8000000000"));
    /** For clients, peers, the proxy and the agent. */
    private final int[] ports = FreePorts.of(4);

    private final Map<String, MemberProcess> processes = new LinkedHashMap<>();
    private final AtomicLong probes = new AtomicLong();
    private String javaOptions = JAVA_OPTIONS;
    private Map<String, String> variables = Map.of("KVORUM_JAVA_OPTS", JAVA_OPTIONS);
    private boolean countsSteps;
    private boolean measuresHeap;
    private boolean reusable;
    private long steps;
    private Duration elapsed = Duration.ZERO;

    Fixture(Path parent, String engine, Data data, String... flags) throws IOException {
        this.directory = Files.createTempDirectory(parent, engine);
        this.firstEngine = engine;
        this.data = data;
        commonFlags.addAll(List.of(flags));
        commonFlags.add("--storage-engine=" + engine);
        commonFlags.add(
                MemberProcess.install("parts/org.kvorum.storage.rocksdb", directory.resolve("plugins/rocksdb.jar")));
    }

    /** Gives all processes from now on what the launcher chooses in a container of 512 MiB. */
    void use512MiB() {
        javaOptions = ShortLived.JAVA_OPTIONS + " -Xmx322m -XX:MaxDirectMemorySize=192m -Dio.netty.maxDirectMemory="
                + (64 << 20);
        variables = Map.of("KVORUM_JAVA_OPTS", javaOptions);
    }

    /** Starts the member with {@link StepsAgent} from now on, and with a heap of this size. */
    void countSteps(int heapMiB) throws IOException {
        countsSteps = true;
        variables = Map.of(
                "KVORUM_ARCHIVE",
                "no",
                "KVORUM_JAVA_OPTS",
                // By default, the first pass of Xodus' cleaner comes after ten seconds, during some case.
                JAVA_OPTIONS + " -Xmx" + heapMiB + "m -Dexodus.gc.startIn=0 "
                        + StepsAgent.option(StepsAgent.class, directory, ports[3]));
    }

    /** Starts the member with {@link HeapAgent} from now on, and keeps it after a case that has changed something. */
    void measureHeap() throws IOException {
        measuresHeap = true;
        variables = Map.of(
                "KVORUM_ARCHIVE",
                "no",
                "KVORUM_JAVA_OPTS",
                // By default, a full collection may leave some garbage.
                javaOptions + " -XX:MarkSweepDeadRatio=0 " + StepsAgent.option(HeapAgent.class, directory, ports[3]));
    }

    /** Returns the Unix domain socket of a member whose heap is measured. */
    Path socket() {
        return directory.resolve("run/socket");
    }

    HeapAgent.Sample heap() throws IOException {
        return HeapAgent.read(ports[3]);
    }

    /** Returns the member's steps in the last case. */
    long steps() {
        return steps;
    }

    /** Returns how many steps the timers may have taken in the last case. */
    long idleSteps() {
        return IDLE_STEPS_PER_SECOND * (1 + elapsed.toSeconds());
    }

    /** Returns whether the last case has changed nothing. */
    boolean isReusable() {
        return reusable;
    }

    /** Runs a case, and checks that all processes still run and that a small request succeeds. */
    String run(Search.Case test) {
        try {
            if (!reusable) {
                reset();
            }
            long entries = status(port()).getRaftIndex() - probes.get();
            long start = System.nanoTime();
            steps = -stepsSoFar();
            var outcome = test.operation().body().run(this, test.consumers());
            steps += stepsSoFar();
            elapsed = Duration.ofNanos(System.nanoTime() - start);
            probe();
            requireAlive();
            assertThat(errors()).noneMatch(line -> line.matches(".*OutOf\\w*MemoryError.*"));
            reusable &= measuresHeap || status(port()).getRaftIndex() - probes.get() == entries;
            return outcome;
        } catch (Exception | AssertionError e) {
            reusable = false;
            throw new AssertionError(test.name() + ": " + e + "\n" + String.join("\n", errors()), e);
        }
    }

    private long stepsSoFar() throws IOException {
        return countsSteps ? StepsAgent.read(ports[3]) : 0;
    }

    private List<String> errors() {
        return processes.entrySet().stream()
                .flatMap(process -> process.getValue().log().stream().map(line -> process.getKey() + ": " + line))
                .filter(line -> line.contains("MemoryError") || line.matches(".*\"level\":\"(error|fatal|panic)\".*"))
                .distinct()
                .toList();
    }

    private void reset() throws Exception {
        stop();
        var original = directory.resolve("original");
        var flags = flags("a", port(), ports[1], ports[1]);
        var member = process("a", flags);
        if (!Files.exists(original)) {
            member.start();
            try (var client = new Grpc(port())) {
                data.grant(client, Data.LEASE, 1_000_000);
                data.write(client, Data.LEASE);
            }
            member.terminate();
            Files.move(dataDirectory(), original);
        }
        try (var files = Files.walk(original)) {
            for (var file : files.toList()) {
                Files.copy(
                        file, dataDirectory().resolve(original.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        member.setVariables(variables);
        member.start();
        probe();
        if (countsSteps) {
            awaitIdle();
        }
        reusable = true;
    }

    /** Startup must not count for an operation. The console starts after the member, and other bundles after that. */
    private void awaitIdle() throws Exception {
        var unused = consolePort();
        await("an idle member", () -> {
            long before = stepsSoFar();
            Thread.sleep(1000);
            return stepsSoFar() - before < IDLE_STEPS_PER_SECOND;
        });
    }

    private Path dataDirectory() {
        return directory.resolve("run/a/data");
    }

    private List<String> flags(String name, int clientPort, int peerPort, int advertisedPort) {
        var flags = new ArrayList<>(commonFlags);
        flags.addAll(List.of(
                "--name=" + name,
                "--data-dir=data",
                "--listen-client-urls=" + url(clientPort) + (measuresHeap ? ",unix://" + socket() : ""),
                "--advertise-client-urls=" + url(clientPort),
                "--listen-peer-urls=" + url(peerPort),
                "--initial-advertise-peer-urls=" + url(advertisedPort)));
        return flags;
    }

    private MemberProcess process(String name, List<String> flags) throws IOException {
        var process = new MemberProcess(Files.createDirectories(directory.resolve("run/" + name)), flags);
        process.setVariables(Map.of("KVORUM_JAVA_OPTS", javaOptions));
        processes.put(name, process);
        return process;
    }

    private MemberProcess member() {
        return Objects.requireNonNull(processes.get("a"));
    }

    /** Starts the member "b", which has been added, without waiting for it. */
    MemberProcess join(int clientPort, int peerPort, int advertisedPort) throws IOException {
        var flags = flags("b", clientPort, peerPort, advertisedPort);
        flags.add("--initial-cluster=a=" + url(ports[1]) + ",b=" + url(advertisedPort));
        flags.add("--initial-cluster-state=existing");
        var joining = process("b", flags);
        joining.spawn();
        return joining;
    }

    /** Kills the member, and starts it with additional flags. */
    void restart(String... flags) throws IOException, InterruptedException {
        requireAlive();
        crash(flags);
    }

    /** Like {@link #restart}, but other processes may be stopped. */
    void crash(String... flags) throws IOException, InterruptedException {
        assertThat(member().isAlive()).as("the member runs").isTrue();
        reusable = false;
        steps += stepsSoFar();
        member().kill();
        member().setFlags(Stream.concat(member().flags().stream(), Stream.of(flags))
                .toList());
        member().start();
    }

    /** Restarts the member with a backup, and waits for its first snapshot. */
    void startBackup(String... flags) throws Exception {
        var target = "--backup-to=file://" + Files.createDirectory(directory.resolve("run/backup"));
        restart(Stream.concat(Stream.of(target), Stream.of(flags)).toArray(String[]::new));
        awaitLine("saved a snapshot to the backup");
    }

    /** Runs a command of kvorumctl that must succeed. */
    void ctl(String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(
                "../../distro/target/kvorum/bin/kvorumctl",
                "--endpoints=" + url(port()),
                "--dial-timeout=3m",
                "--command-timeout=3m"));
        command.addAll(List.of(arguments));
        var process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        var errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(errors).isZero();
    }

    Data data() {
        return data;
    }

    /** Returns the engine that the member uses now. */
    String engine() throws IOException {
        var file = dataDirectory().resolve("member/kvorum/engine");
        return Files.exists(file) ? Files.readAllLines(file).get(0) : firstEngine;
    }

    int port() {
        return ports[0];
    }

    /** Waits for the console, which starts after the member. */
    int consolePort() throws Exception {
        await("the console", () -> {
            try (var request = new Http(port(), "/console/data/session", null)) {
                return request.next(new Tally());
            } catch (Responses.Refusal absent) {
                return false;
            }
        });
        return port();
    }

    /** Returns the port of a gRPC proxy, which has as much memory as the member. */
    int proxyPort() throws IOException {
        if (!processes.containsKey("proxy")) {
            var proxy = process(
                    "proxy",
                    List.of(
                            "grpc-proxy",
                            "start",
                            "--endpoints=127.0.0.1:" + port(),
                            "--listen-addr=127.0.0.1:" + ports[2]));
            proxy.spawn();
            proxy.awaitLine("started gRPC proxy", Duration.ofMillis(Responses.TIMEOUT_MILLIS));
        }
        return ports[2];
    }

    static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    static boolean isReady(MemberProcess member) {
        return member.log().stream().anyMatch(line -> line.contains("ready to serve client requests"));
    }

    byte[] call(ApiMethod method, Message.Builder request) throws IOException {
        return call(port(), method, request);
    }

    private static byte[] call(int port, ApiMethod method, Message.Builder request) throws IOException {
        try (var client = new Grpc(port)) {
            return client.call(method, request);
        }
    }

    static StatusResponse status(int port) throws IOException {
        return StatusResponse.parseFrom(call(port, ApiMethod.STATUS, Empty.newBuilder()));
    }

    /** Counts the keys of the data on one member. */
    static long count(int port) throws IOException {
        var request = RangeRequest.newBuilder()
                .setKey(Data.FROM)
                .setRangeEnd(Data.TO)
                .setCountOnly(true)
                .setSerializable(true);
        return RangeResponse.parseFrom(call(port, ApiMethod.RANGE, request)).getCount();
    }

    long revision() throws IOException {
        return status(port()).getHeader().getRevision();
    }

    /** Writes and reads a small key outside of the data. Thread-safe. */
    void probe() throws IOException {
        var key = ByteString.copyFromUtf8("probe");
        call(ApiMethod.PUT, PutRequest.newBuilder().setKey(key));
        probes.incrementAndGet();
        assertThat(RangeResponse.parseFrom(
                                call(ApiMethod.RANGE, RangeRequest.newBuilder().setKey(key)))
                        .getKvsList())
                .hasSize(1);
    }

    void rewrite() throws IOException {
        try (var client = new Grpc(port())) {
            data.write(client, Data.LEASE);
        }
    }

    void deleteAll() throws IOException {
        call(
                ApiMethod.DELETE_RANGE,
                DeleteRangeRequest.newBuilder().setKey(Data.FROM).setRangeEnd(Data.TO));
    }

    void awaitLine(String text) {
        member().awaitLine(text, Duration.ofMillis(Responses.TIMEOUT_MILLIS));
    }

    /** Waits for a condition, as long as all processes run. */
    void await(String what, Callable<Boolean> condition) throws Exception {
        Await.every(100)
                .atMost(Duration.ofMillis(2L * Responses.TIMEOUT_MILLIS))
                .until(what, () -> {
                    boolean holds = condition.call();
                    if (!holds) {
                        requireAlive();
                    }
                    return holds;
                });
    }

    private void requireAlive() {
        processes.forEach((name, process) ->
                assertThat(process.isAlive()).as("process %s runs", name).isTrue());
    }

    private void stop() throws IOException {
        processes.values().forEach(MemberProcess::close);
        processes.clear();
        delete(directory.resolve("run"));
    }

    private static void delete(Path path) throws IOException {
        if (Files.exists(path)) {
            MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    @Override
    public void close() {
        try {
            stop();
            delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
