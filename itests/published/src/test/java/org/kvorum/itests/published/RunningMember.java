// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.kvorum.itests.support.FreePorts;

/** A process with a single member. */
final class RunningMember implements AutoCloseable {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private final String url;
    private final Process process;

    private RunningMember(String url, Process process) {
        this.url = url;
        this.process = process;
    }

    /**
     * Starts the program and waits until it serves clients.
     *
     * @param home the directory of the program
     * @param directory the directory for its files
     */
    static RunningMember start(Path home, Path directory) throws IOException, InterruptedException {
        var ports = FreePorts.of(2);
        var client = "http://127.0.0.1:" + ports[0];
        var peer = "http://127.0.0.1:" + ports[1];
        var builder = new ProcessBuilder(
                home.resolve("bin/kvorum").toString(),
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer);
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD"));
        builder.environment().put("KVORUM_CACHE_DIR", directory.resolve("cache").toString());
        var log = directory.resolve("log");
        var process =
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        var member = new RunningMember(client, process);
        // kill the process even if the start fails or the virtual machine ends
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        while (!member.ask("/health", "").contains("\"true\"")) {
            if (process.waitFor(100, TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("the member has ended; see " + log);
            }
        }
        return member;
    }

    String url() {
        return url;
    }

    /** Sends a request, with a body or without, and returns the response; empty if the member does not listen yet. */
    String ask(String path, String body) throws InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(url + path));
        if (!body.isEmpty()) {
            request.POST(BodyPublishers.ofString(body));
        }
        try {
            return CLIENT.send(request.build(), BodyHandlers.ofString()).body();
        } catch (IOException e) {
            return "";
        }
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (process.waitFor(10, TimeUnit.SECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        process.destroyForcibly();
    }
}
