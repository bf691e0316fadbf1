// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.Network;

/** A copy of {@code examples/karaf-cluster} on free ports, with a proxy between its members. Not thread-safe. */
final class KarafCluster implements AutoCloseable {
    static final String EXAMPLE = "examples/karaf-cluster";
    static final List<String> NAMES = List.of("n1", "n2", "n3");

    private static final String KARAF_FILES = "distro/karaf/java-25";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    final Network network = new Network();
    final Checkout checkout = Checkout.named("karaf");
    final Path example = checkout.directory().resolve(EXAMPLE);
    final Path directory = example.resolve("target/cluster");

    private final String electionTimeout;
    private final int[] clientPorts = FreePorts.of(3);
    private final int[] peerPorts = FreePorts.of(3);
    private final int[] proxyPorts = FreePorts.of(3);
    private final int[] sshPorts = FreePorts.of(3);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Thread cleanup = new Thread(this::killAll);

    /** Copies the example. The election timeout is in milliseconds, or empty for that of the example. */
    KarafCluster(String electionTimeout) throws IOException {
        this.electionTimeout = electionTimeout;
        Directories.copy(Checkout.setting("root").resolve(EXAMPLE), example);
        Directories.copy(
                Checkout.setting("root").resolve(KARAF_FILES),
                checkout.directory().resolve(KARAF_FILES));
        for (int i = 0; i < NAMES.size(); i++) {
            network.listen(
                    NAMES.get(i),
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), proxyPorts[i]),
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), peerPorts[i]));
        }
        Runtime.getRuntime().addShutdownHook(cleanup);
    }

    /** Runs the script of the example, and returns its output. */
    String run(String arguments) throws IOException, InterruptedException {
        return checkout.run("""
                export CLUSTER_DIR= ELECTION_TIMEOUT=%s CLIENT_PORTS='%s' PEER_PORTS='%s' ADVERTISED_PEER_PORTS='%s'
                export SSH_PORTS='%s' FRAMEWORKS='felix equinox equinox'
                export REPOSITORIES='%s@id=built@snapshots,%s@id=local'
                %s/cluster %s
                """.formatted(
                        electionTimeout,
                        words(clientPorts),
                        words(peerPorts),
                        words(proxyPorts),
                        words(sshPorts),
                        Checkout.setting("repository.built").toUri(),
                        Checkout.setting("repository.local").toUri(),
                        EXAMPLE,
                        arguments));
    }

    private static String words(int[] ports) {
        return Arrays.stream(ports).mapToObj(String::valueOf).collect(Collectors.joining(" "));
    }

    /** Returns the lines of the event log, which all containers append to. */
    List<String> events() throws IOException {
        var file = directory.resolve("events.log");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    String pid(String name) throws IOException {
        return Files.readString(directory.resolve(name + "/pid")).strip();
    }

    String clientUrl(String name) {
        return "http://127.0.0.1:" + clientPorts[NAMES.indexOf(name)];
    }

    /** Sends a request to the JSON gateway of a member until it succeeds, and returns the response. */
    String post(String name, String path, String json) throws Exception {
        var response = new StringBuilder();
        await(name + " responds to " + path, () -> {
            response.setLength(0);
            return !response.append(tryPost(name, path, json)).isEmpty();
        });
        return response.toString();
    }

    /** Sends a request once. The result is empty after an error. */
    String tryPost(String name, String path, String json) throws InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(clientUrl(name) + "/v3/" + path))
                .timeout(Duration.ofSeconds(20))
                .POST(HttpRequest.BodyPublishers.ofString(json));
        try {
            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == 200 ? response.body() : "";
        } catch (IOException notListening) {
            return "";
        }
    }

    /** Returns the values of all fields with a name in a response of the gateway. */
    static List<String> fields(String name, String json) {
        return Pattern.compile("\"" + name + "\":\"([^\"]*)\"")
                .matcher(json)
                .results()
                .map(field -> field.group(1))
                .toList();
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        Await.every(50)
                .atMost(TIMEOUT)
                .until(() -> what + "; the logs are in " + directory + "\n" + String.join("\n", events()), condition);
    }

    /** Returns the containers that are running. The script has detached them from this process. */
    List<ProcessHandle> processes() {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").contains(directory + "/n"))
                .filter(process -> process.info().command().orElse("").endsWith("/java"))
                .toList();
    }

    private void killAll() {
        processes().forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() {
        killAll();
        network.close();
        assertThat(Runtime.getRuntime().removeShutdownHook(cleanup)).isTrue();
    }
}
