// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;

/** A process with a single member. */
final class RunningMember implements AutoCloseable {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private final String url;
    private final MemberProcess process;

    private RunningMember(String url, MemberProcess process) {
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
        var client = "http://127.0.0.1:" + FreePorts.of(1)[0];
        var builder = new ProcessBuilder(home.resolve("bin/kvorum").toString());
        builder.command().addAll(MemberProcess.singleMemberFlags(directory, client));
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD") || name.equals("JAVA_HOME"));
        builder.environment().put("KVORUM_CACHE_DIR", directory.resolve("cache").toString());
        var process = new MemberProcess(directory);
        process.spawn(builder);
        var member = new RunningMember(client, process);
        process.await(
                Await.every(100), "health", () -> member.ask("/health", "").contains("\"true\""));
        return member;
    }

    Path executable() {
        return Path.of(
                ProcessHandle.of(process.pid()).orElseThrow().info().command().orElseThrow());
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
        try {
            process.terminate();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            process.close();
        }
    }
}
