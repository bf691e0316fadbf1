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
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.kvorum.itests.support.FreePorts;

/** A single member of a distribution, used over JSON. Ends with the virtual machine that started it. */
final class Member implements AutoCloseable {
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final String READY = "ready to serve client requests";

    private final HttpClient client = HttpClient.newHttpClient();
    private final Path log;
    private final Process process;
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
        log = Files.createTempFile(directory, "log", ".txt");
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
        environment.put("KVORUM_ARCHIVE", "no");
        process = program.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    }

    String clientUrl() {
        return clientUrl;
    }

    Member awaitReady() throws IOException, InterruptedException {
        return awaitLine(READY);
    }

    /** Waits for a line of the log that contains the text. */
    Member awaitLine(String text) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (log().stream().noneMatch(line -> line.contains(text))) {
            if (!process.isAlive() || System.nanoTime() > deadline) {
                throw new AssertionError("no line with \"" + text + "\":\n" + String.join("\n", log()));
            }
            Thread.sleep(20);
        }
        return this;
    }

    void awaitExit() throws InterruptedException {
        process.waitFor();
    }

    List<String> log() throws IOException {
        return Files.readAllLines(log);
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
        process.destroyForcibly();
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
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
