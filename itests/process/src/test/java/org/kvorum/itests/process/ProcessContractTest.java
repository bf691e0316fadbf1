// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FreePorts;

/** The behaviour that supervisors and operators' scripts rely on: output, signals, exit statuses and HTTP endpoints. */
@Tag("full")
class ProcessContractTest {
    private static final int TERMINATED = 143;

    /** A member logs none of the {@link #TIMEOUT_WARNINGS} before this time has passed. */
    private static final Duration WARNING_DELAY = Duration.ofSeconds(5);

    private static final List<String> TIMEOUT_WARNINGS = List.of(
            "waiting for a bundle that provides the storage engine",
            "waiting for the bundle ",
            "waiting for a quorum",
            "failed to publish local member",
            "failed to update cluster version",
            "this member is stalled");

    @TempDir
    private Path directory;

    /** The exit status and the output of a process. */
    private record Ended(int status, String stdout, String stderr) {}

    @ParameterizedTest(name = "isolated: {0}")
    @ValueSource(booleans = {false, true})
    void writesNothingButJsonLinesAndNoWarningInANormalLife(boolean isolated) throws Exception {
        List<String> lines;
        // The default is in the checkout, and causes a warning if other users can write to that.
        var configurations = "--config-dir=" + Files.createTempDirectory(directory, "conf");
        long begun = System.nanoTime();
        try (var member = KvorumProcess.start(directory, configurations, "--isolate-bundles=" + isolated)) {
            assertThat(member.terminate()).isEqualTo(TERMINATED);
            lines = member.log();
        }
        boolean late = WARNING_DELAY.toNanos() <= System.nanoTime() - begun;
        assertThat(directory.resolve("stdout")).isEmptyFile();
        var messages = new ArrayList<String>();
        for (var line : lines) {
            var json = JsonParser.parseString(line).getAsJsonObject();
            for (var key : List.of("level", "ts", "caller", "msg")) {
                assertThat(json.has(key)).as("%s in %s", key, line).isTrue();
            }
            assertThat(json.get("ts").getAsString())
                    .matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{6}(Z|[+-]\\d{4})");
            var text = json.get("msg").getAsString();
            // A busy test machine can really be slow.
            boolean slow = text.matches(".*(took too long|slow fdatasync|slow network).*")
                    || (late && TIMEOUT_WARNINGS.stream().anyMatch(text::startsWith));
            assertThat(json.get("level").getAsString()).as(line).isIn("info", slow ? "warn" : "info");
            messages.add(text);
        }
        assertThat(messages).anyMatch(message -> message.contains("ready to serve client requests"));
        assertThat(messages).anyMatch(message -> message.contains("serving client traffic insecurely"));
    }

    @ParameterizedTest(name = "isolated: {0}")
    @ValueSource(booleans = {false, true})
    void endsSoonAfterATermSignal(boolean isolated) throws Exception {
        try (var member = KvorumProcess.start(directory, "--isolate-bundles=" + isolated)) {
            long start = System.nanoTime();
            member.terminate();
            // The guaranteed time is 1.5 s; a busy test machine may need longer.
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start)).isLessThan(5_000);
        }
    }

    /** {@code etcd gateway start} and {@code etcd grpc-proxy start}. */
    @ParameterizedTest
    @ValueSource(strings = {"gateway", "grpc-proxy"})
    void proxiesServeClientsAndWriteNothingButJsonLines(String program) throws Exception {
        int port = FreePorts.of(1)[0];
        var log = directory.resolve("proxy");
        try (var member = KvorumProcess.start(directory)) {
            var proxy = new ProcessBuilder(
                            KvorumProcess.script().toString(),
                            program,
                            "start",
                            "--listen-addr=127.0.0.1:" + port,
                            "--endpoints=" + member.clientUrls().get(0))
                    .redirectOutput(log.toFile())
                    .redirectErrorStream(true)
                    .start();
            try {
                Await.every(50).until(() -> {
                    assertThat(proxy.isAlive()).isTrue();
                    return Files.readString(log).contains("prox");
                });
                var health = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/health"))
                        .build();
                assertThat(HttpClient.newHttpClient()
                                .send(health, HttpResponse.BodyHandlers.ofString())
                                .body())
                        .isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
                proxy.destroy();
                assertThat(proxy.waitFor()).isEqualTo(TERMINATED);
            } finally {
                proxy.destroyForcibly();
            }
        }
        assertThat(Files.readAllLines(log))
                .allMatch(line -> JsonParser.parseString(line).isJsonObject());
    }

    /** etcd's TestGrpcProxyAutoSync waits for the address of a new member in the log. */
    @Test
    void grpcProxyLogsTheEndpointsThatItFinds() throws Exception {
        var log = directory.resolve("proxy");
        try (var member = KvorumProcess.start(directory)) {
            var url = member.clientUrls().get(0);
            var proxy = new ProcessBuilder(
                            KvorumProcess.script().toString(),
                            "grpc-proxy",
                            "start",
                            "--listen-addr=127.0.0.1:" + FreePorts.of(1)[0],
                            "--endpoints=" + url,
                            "--endpoints-auto-sync-interval=100ms")
                    .redirectOutput(log.toFile())
                    .redirectErrorStream(true)
                    .start();
            try {
                Await.every(50).until(() -> {
                    assertThat(proxy.isAlive()).isTrue();
                    return Files.readString(log).contains("have changed\",\"endpoints\":[\"" + url);
                });
            } finally {
                proxy.destroyForcibly();
            }
        }
    }

    /** The exit status and the stream are those of etcd 3.7.5. So is the error, except for an invalid value. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            grpc-proxy start --nope             | unknown flag: --nope
            grpc-proxy start -x                 | unknown shorthand flag: 'x' in -x
            grpc-proxy start --version          | unknown flag: --version
            grpc-proxy start --max-send-bytes   | flag needs an argument: --max-send-bytes
            grpc-proxy start --max-send-bytes=a | --max-send-bytes must be a 64-bit integer, not "a"
            gateway start --retry-delay=x       | --retry-delay must be a duration
            gateway start --endpoints= ignored  | no endpoints found
            """)
    void proxiesRejectWrongFlagsAsEtcdDoes(String words, String error) throws Exception {
        var ended = run(Map.of(), words.split(" ", -1));
        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.stdout()).isEmpty();
        assertThat(ended.stderr()).startsWith("Error: " + error);
    }

    @Test
    void proxyPrintsItsHelpToStandardOutput() throws Exception {
        var ended = run(Map.of(), "grpc-proxy", "start", "--help");
        assertThat(ended.status()).isZero();
        assertThat(ended.stdout()).contains("--listen-addr");
        assertThat(ended.stderr()).isEmpty();
    }

    @Test
    void logsItsEffectiveSettingsInOneLine() throws Exception {
        try (var member = KvorumProcess.start(directory, "--snapshot-catchup-entries", "1000")) {
            assertThat(member.log())
                    .anyMatch(line ->
                            line.contains("\"snapshot-catchup-entries\":1000") && line.contains("\"name\":\"etcd0\""));
        }
    }

    @Test
    void versionComesFirstAndAtOnce() throws Exception {
        var ended = run(Map.of(), "--version");
        assertThat(ended.status()).isZero();
        assertThat(ended.stdout().lines())
                .satisfiesExactly(
                        line -> assertThat(line).isEqualTo("etcd Version: 3.7.5"),
                        line -> assertThat(line).startsWith("Git SHA: "),
                        line -> assertThat(line).startsWith("Go Version: "),
                        line -> assertThat(line).startsWith("Go OS/Arch: linux/"),
                        line -> assertThat(line).matches("Kvorum Version: \\d\\S+ \\(([0-9a-f]{8}|unknown)\\)"));
        assertThat(ended.stderr()).isEmpty();
    }

    @Test
    void helpListsEveryFlag() throws Exception {
        var ended = run(Map.of(), "--help");
        assertThat(ended.status()).isZero();
        assertThat(ended.stdout() + ended.stderr())
                .contains("--data-dir", "--listen-client-urls", "--storage-engine", "--initial-cluster-token");
    }

    @Test
    void anUnknownFlagEndsWithStatusTwo() throws Exception {
        var ended = run(Map.of(), "--no-such-flag");
        assertThat(ended.status()).isEqualTo(2);
        assertThat(ended.stderr()).contains("flag provided but not defined: -no-such-flag");
    }

    @Test
    void aVariableAndAFlagForTheSameSettingAreAConflict() throws Exception {
        var ended = run(Map.of("ETCD_NAME", "a"), "--name", "b");
        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.stderr()).contains("conflicting environment variable");
    }

    @Test
    void aDirectoryInUseIsRefusedWithAReason() throws Exception {
        try (var member = KvorumProcess.start(directory)) {
            var ended = run(
                    Map.of(),
                    "--data-dir",
                    member.dataDirectory().toString(),
                    "--listen-peer-urls",
                    "http://127.0.0.1:0",
                    "--listen-client-urls",
                    "http://127.0.0.1:0",
                    "--advertise-client-urls",
                    "http://127.0.0.1:1");
            assertThat(ended.status()).isEqualTo(1);
            assertThat(ended.stderr()).contains("in use by another process");
        }
    }

    @Test
    void anAddressInUseIsRefusedWithAReason() throws Exception {
        try (var member = KvorumProcess.start(directory)) {
            var ended = run(
                    Map.of(),
                    "--data-dir",
                    directory.resolve("other").toString(),
                    "--listen-client-urls",
                    "http://127.0.0.1:0," + member.clientUrls().get(0),
                    "--advertise-client-urls",
                    member.clientUrls().get(0));
            assertThat(ended.status()).isEqualTo(1);
            assertThat(ended.stderr())
                    .containsIgnoringCase("address already in use")
                    .doesNotContain("ready to serve client requests");
            // otherwise the next start would ignore corrected flags
            assertThat(directory.resolve("other/member")).doesNotExist();
        }
    }

    @ParameterizedTest(name = "isolated: {0}")
    @ValueSource(booleans = {false, true})
    void answersOnTheClientPortOverHttp(boolean isolated) throws Exception {
        try (var member = KvorumProcess.start(directory, "--isolate-bundles=" + isolated)) {
            for (var url : member.clientUrls()) {
                assertThat(get(url + "/version"))
                        .startsWith("{\"etcdserver\":\"3.7.5\",\"etcdcluster\":\"3.7.0\",\"storage\":\"3.7.0\",")
                        .containsPattern("\"kvorum\":\"\\d[^\"]+\",\"kvorumCommit\":\"\\w+\"}$");
                assertThat(get(url + "/health")).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
                assertThat(get(url + "/livez")).isEqualTo("ok\n");
                assertThat(get(url + "/readyz?verbose")).contains("[+]linearizable_read ok", "[+]data_corruption ok");
                assertThat(get(url + "/metrics"))
                        .contains(
                                "etcd_server_has_leader 1",
                                "etcd_server_version{server_version=\"3.7.5\"} 1",
                                "kvorum_build_info{commit=\"");
            }
            var put = post(member.clientUrls().get(0) + "/v3/kv/put", "{\"key\":\"Zm9v\",\"value\":\"YmFy\"}");
            assertThat(JsonParser.parseString(put)
                            .getAsJsonObject()
                            .getAsJsonObject("header")
                            .get("revision")
                            .getAsString())
                    .isEqualTo("2");
            JsonObject range = JsonParser.parseString(
                            post(member.clientUrls().get(1) + "/v3/kv/range", "{\"key\":\"Zm9v\"}"))
                    .getAsJsonObject();
            assertThat(range.getAsJsonArray("kvs")
                            .get(0)
                            .getAsJsonObject()
                            .get("value")
                            .getAsString())
                    .isEqualTo("YmFy");
        }
    }

    private static String get(String url) throws Exception {
        return send(HttpRequest.newBuilder(URI.create(url)).build());
    }

    private static String post(String url, String body) throws Exception {
        return send(HttpRequest.newBuilder(URI.create(url))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build());
    }

    private static String send(HttpRequest request) throws Exception {
        var client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        var response = client.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private Ended run(Map<String, String> environment, String... flags) throws Exception {
        var command = new ArrayList<String>();
        command.add(KvorumProcess.script().toString());
        command.addAll(List.of(flags));
        var stdout = directory.resolve("run.stdout");
        var stderr = directory.resolve("run.stderr");
        var builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectOutput(stdout.toFile())
                .redirectError(stderr.toFile());
        var path = System.getenv("PATH");
        builder.environment().clear();
        builder.environment().put("PATH", path);
        builder.environment().putAll(environment);
        var process = builder.start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES))
                    .as("ends by itself")
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        return new Ended(
                process.exitValue(),
                java.nio.file.Files.readString(stdout, UTF_8),
                java.nio.file.Files.readString(stderr, UTF_8));
    }
}
