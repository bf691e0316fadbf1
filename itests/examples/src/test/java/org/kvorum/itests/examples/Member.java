// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.examples;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.ShortLived;

/** A single member of a distribution, used over JSON. Ends with the virtual machine that started it. */
final class Member implements AutoCloseable {
    private final HttpClient client = HttpClient.newHttpClient();
    private final MemberProcess process;
    private final String clientUrl;

    /** Starts the program of the distribution, with its data and log in the directory. */
    Member(Path home, Path directory, String... flags) throws IOException {
        this(
                directory,
                new ProcessBuilder(
                        Stream.concat(Stream.of(home.resolve("bin/kvorum").toString()), Stream.of(flags))
                                .toList()));
    }

    /** Starts a program. Its environment gives it free ports, and a directory for its data. */
    Member(Path directory, ProcessBuilder program) throws IOException {
        process = new MemberProcess(Files.createTempDirectory(directory, "log"));
        var ports = FreePorts.of(2);
        clientUrl = "http://127.0.0.1:" + ports[0];
        var peerUrl = "http://127.0.0.1:" + ports[1];
        var environment = program.environment();
        if (program.command().stream().noneMatch(word -> word.contains("--data-dir"))) {
            environment.put("ETCD_DATA_DIR", directory.resolve("data").toString());
        }
        environment.put("ETCD_LISTEN_CLIENT_URLS", clientUrl);
        environment.put("ETCD_ADVERTISE_CLIENT_URLS", clientUrl);
        environment.put("ETCD_LISTEN_PEER_URLS", peerUrl);
        environment.put("ETCD_INITIAL_ADVERTISE_PEER_URLS", peerUrl);
        environment.put("ETCD_INITIAL_CLUSTER", "default=" + peerUrl);
        environment.put("KVORUM_JAVA_OPTS", ShortLived.JAVA_OPTIONS);
        process.spawn(program);
    }

    String clientUrl() {
        return clientUrl;
    }

    Member awaitReady() {
        process.awaitReady();
        return this;
    }

    /** Waits for a line of the log that contains the text. */
    Member awaitLine(String text) {
        process.awaitLine(text);
        return this;
    }

    void awaitExit() throws InterruptedException {
        process.awaitEnd(Duration.ofMinutes(5));
    }

    List<String> log() {
        return process.log();
    }

    void put(String key, String value) throws IOException, InterruptedException {
        ask("/v3/kv/put", "{\"key\":\"" + encoded(key) + "\",\"value\":\"" + encoded(value) + "\"}");
    }

    /** Returns the response of a linearizable read. */
    String get(String key) throws IOException, InterruptedException {
        return ask("/v3/kv/range", "{\"key\":\"" + encoded(key) + "\"}");
    }

    static String encoded(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Kills the process, like kill -9. */
    @Override
    public void close() {
        process.close();
    }

    private String ask(String path, String body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(clientUrl + path))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        var response = client.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new AssertionError(path + " was answered with " + response.statusCode() + " " + response.body());
        }
        return response.body();
    }
}
