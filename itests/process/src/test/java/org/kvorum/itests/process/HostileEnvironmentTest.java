// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.ShortLived;

/** Limits and signals from shells, supervisors and log rotation. */
@Tag("full")
class HostileEnvironmentTest {
    private static final int CONNECTIONS = 800;
    private static final int INTERRUPTED = 130;
    private static final int LARGE_KEYS = 150;
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(100);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int[] ports = FreePorts.of(2);

    @TempDir
    private Path directory;

    private MemberProcess member;

    @BeforeEach
    void prepare() {
        var clientUrl = "http://127.0.0.1:" + ports[0];
        var peerUrl = "http://127.0.0.1:" + ports[1];
        member = new MemberProcess(
                directory,
                List.of(
                        "--data-dir=" + directory.resolve("data"),
                        "--listen-client-urls=" + clientUrl,
                        "--advertise-client-urls=" + clientUrl,
                        "--listen-peer-urls=" + peerUrl,
                        "--initial-advertise-peer-urls=" + peerUrl,
                        "--initial-cluster=default=" + peerUrl));
    }

    @AfterEach
    void end() {
        member.close();
    }

    @Test
    void idleConnectionsLeaveTheMemberTheFileDescriptorsItNeeds() throws Exception {
        startAfter("ulimit -n 400");
        put();
        for (int port : ports) {
            var idle = new ArrayList<Socket>();
            try {
                for (int i = 0; i < CONNECTIONS; i++) {
                    idle.add(new Socket(InetAddress.getLoopbackAddress(), port));
                }
                // more data than one file of the store can contain, so that it must open the next one
                for (int i = 0; i < 30; i++) {
                    put();
                }
            } finally {
                for (var socket : idle) {
                    socket.close();
                }
            }
        }
        assertThat(member.log())
                .anyMatch(line -> line.contains("rejected a connection") && line.contains("\"from\":\"client\""))
                .anyMatch(line ->
                        line.contains("rejected a connection") && line.contains("\"from\":\"peer or operator\""))
                .noneMatch(line -> line.contains("Too many open files"));
    }

    @Test
    void logsWhyItCannotStartWithTooFewFileDescriptors() throws Exception {
        prepareAfter("ulimit -n 60");
        member.spawn();
        assertThat(member.awaitEnd(Duration.ofMinutes(2))).isEqualTo(1);
        assertThat(member.log())
                .singleElement()
                .asString()
                .contains("the file descriptor limit is too low", "\"limit\":60");
    }

    /**
     * As in a container with a read-only file system. Felix File Install would try forever to create a directory, and
     * block the other platform bundles.
     */
    @ParameterizedTest(name = "isolated: {0}")
    @ValueSource(booleans = {false, true})
    void theConsoleWorksWithoutATemporaryDirectory(boolean isolated) throws Exception {
        var file = Files.createFile(directory.resolve("no-directory"));
        startWith("-Dkvorum.isolated=" + isolated + " -Djava.io.tmpdir=" + file);

        Await.every(200)
                .atMost(Duration.ofMinutes(1))
                .until("the console responds", () -> statusOf("/console/") == 200);

        assertThat(statusOf("/console/")).isEqualTo(200);
        assertThat(member.log()).noneMatch(line -> line.contains("could not") || line.contains("failed to"));
    }

    private int statusOf(String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports[0] + path))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    /** For {@code ps -C etcd} and {@code start-stop-daemon --name etcd}. */
    @Test
    void theProcessHasTheNameOfItsCommand() throws Exception {
        member.setProgram(Files.createSymbolicLink(directory.resolve("etcd"), MemberProcess.program()));
        member.start();

        assertThat(Files.readString(Path.of("/proc/" + member.pid() + "/comm"))).isEqualTo("etcd\n");
    }

    @Test
    void unusedSignalsAreIgnored() throws Exception {
        startAfter(":");
        for (var name :
                List.of("USR1", "USR2", "ALRM", "VTALRM", "PROF", "IO", "PWR", "XCPU", "XFSZ", "PIPE", "35", "64")) {
            member.signal(name);
        }
        put();
    }

    /** The JVM takes these samples with a signal, which the start script chooses. */
    @Test
    void aProfileHasSamplesOfRunningCode(@TempDir Path dir) throws Exception {
        startAfter("export ETCD_ENABLE_PPROF=true");
        var request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + ports[0] + "/debug/pprof/profile?seconds=2"))
                .build();
        boolean sampled = false;
        for (int attempt = 0; attempt < 10 && !sampled; attempt++) {
            var profile = client.sendAsync(request, HttpResponse.BodyHandlers.ofFile(dir.resolve(attempt + ".jfr")));
            while (!profile.isDone()) {
                statusOf("/metrics");
            }
            sampled = RecordingFile.readAllEvents(profile.get().body()).stream()
                    .anyMatch(event -> event.getEventType().getName().equals("jdk.ExecutionSample"));
        }
        assertThat(sampled).isTrue();
    }

    @Test
    void anInterruptEndsItAlsoWhenItWasStartedInTheBackgroundOfAScript() throws Exception {
        startAfter("trap '' INT QUIT");
        member.signal("INT");
        assertThat(member.awaitEnd(Duration.ofSeconds(20))).isEqualTo(INTERRUPTED);
    }

    @Test
    void aSmallMemberOnALargeHostServesManyConnections() throws Exception {
        startWith("-Xmx128m -Dio.netty.maxDirectMemory=33554432 -XX:ActiveProcessorCount=256");
        var preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);
        // The event loops take the connections in turn, and each keeps its buffers.
        for (int i = 0; i < 256; i++) {
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), ports[0])) {
                socket.getOutputStream().write(preface);
                assertThat(socket.getInputStream().read()).isNotNegative();
            }
        }
        put("small");
    }

    @Test
    void answersLargerThanTheHeapAreSentWhileOthersWrite() throws Exception {
        startAfter("export KVORUM_JAVA_OPTS=-Xmx128m");
        for (int i = 0; i < LARGE_KEYS; i++) {
            put("large" + i);
        }
        var prefix = ByteSequence.from("large", StandardCharsets.UTF_8);
        try (var grpc = Client.builder()
                .endpoints("http://127.0.0.1:" + ports[0])
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build()) {
            var kv = grpc.getKVClient();
            var reads = List.of(
                    countAll(kv, prefix),
                    requestAll("range", "").thenApply(HostileEnvironmentTest::values),
                    requestAll("range", ",\"sort_target\":\"VALUE\",\"sort_order\":\"DESCEND\"")
                            .thenApply(HostileEnvironmentTest::values));
            while (!reads.stream().allMatch(CompletableFuture::isDone)) {
                put("small");
                MemberProcess.pause(BETWEEN_WRITES);
            }
            for (var read : reads) {
                assertThat(read.get()).isEqualTo(LARGE_KEYS);
            }
            var deletion =
                    DeleteOption.builder().isPrefix(true).withPrevKV(true).build();
            assertThat(kv.delete(prefix, deletion).get().getPrevKvs()).hasSize(LARGE_KEYS);
        }
        put("small");
    }

    /** On a busy machine, a read waits so long for the other large ones that it is refused. Then it is repeated. */
    private static CompletableFuture<Long> countAll(KV kv, ByteSequence prefix) {
        return kv.get(prefix, GetOption.builder().isPrefix(true).build())
                .thenApply(GetResponse::getCount)
                .exceptionallyCompose(
                        failure -> Status.fromThrowable(failure).getCode() == Status.Code.RESOURCE_EXHAUSTED
                                ? countAll(kv, prefix)
                                : CompletableFuture.failedFuture(failure));
    }

    /** Like {@link #countAll}, by the gateway. */
    private CompletableFuture<InputStream> requestAll(String method, String options) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports[0] + "/v3/kv/" + method))
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"key\":\"bGFyZ2U=\",\"range_end\":\"bGFyZ2Y=\"" + options + "}"))
                .build();
        return client.sendAsync(request, HttpResponse.BodyHandlers.ofInputStream())
                .thenCompose(response -> response.statusCode() == 429
                        ? requestAll(method, options)
                        : CompletableFuture.completedFuture(response.body()));
    }

    /** Counts the values in a response. */
    private static long values(InputStream json) {
        var name = "\"value\"".getBytes(StandardCharsets.UTF_8);
        var buffer = new byte[1 << 16];
        long count = 0;
        int matched = 0;
        try (json) {
            for (int length = json.read(buffer); length >= 0; length = json.read(buffer)) {
                for (int i = 0; i < length; i++) {
                    matched = buffer[i] == name[matched] ? matched + 1 : buffer[i] == name[0] ? 1 : 0;
                    if (matched == name.length) {
                        count++;
                        matched = 0;
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return count;
    }

    private void startWith(String javaOptions) {
        startAfter("export KVORUM_JAVA_OPTS='" + ShortLived.JAVA_OPTIONS + " " + javaOptions + "'");
    }

    /** Starts the member from a shell that has run a command first, for example to set limits. */
    private void startAfter(String command) {
        prepareAfter(command);
        member.start();
    }

    private void prepareAfter(String command) {
        member.setShellCommands(command + "\nexec \"$@\"");
    }

    private void put() throws IOException, InterruptedException {
        put("k");
    }

    /** Puts a value of one megabyte, on a persistent connection. */
    private void put(String key) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports[0] + "/v3/kv/put"))
                .timeout(Duration.ofSeconds(30))
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"key\":\"" + Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8))
                                + "\",\"value\":\"" + "AAAA".repeat(350_000) + "\"}"))
                .build();
        var response = client.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }
}
