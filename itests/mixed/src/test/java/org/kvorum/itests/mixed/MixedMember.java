// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import io.etcd.jetcd.Client;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.ShortLived;

/**
 * The process of a member of either kind. Its ports and its data stay the same after a restart, even with the other
 * program.
 */
final class MixedMember implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final int LOG_LINES = 30;

    static final Map<String, String> SHORT_LIVED = Map.of("KVORUM_JAVA_OPTS", ShortLived.JAVA_OPTIONS);

    private final String name;
    private volatile Kind kind;
    private final Path directory;
    private final String clientUrl;
    private final String peerUrl;
    private final Admin admin;
    private List<String> flags = List.of();
    private String javaOptions = "";
    private int starts;
    private final MemberProcess process;
    private volatile boolean ready;
    private @Nullable Client client;

    MixedMember(String name, Kind kind, Path parent, String peerScheme) {
        this.name = name;
        this.kind = kind;
        this.directory = parent.resolve(name);
        var ports = FreePorts.of(2);
        this.clientUrl = "http://127.0.0.1:" + ports[0];
        this.peerUrl = peerScheme + "://127.0.0.1:" + ports[1];
        this.admin = new Admin(clientUrl);
        this.process = new MemberProcess(directory);
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String name() {
        return name;
    }

    Kind kind() {
        return kind;
    }

    /** Uses the other program for all later starts, on the same data. */
    void become(Kind other) {
        if (isAlive()) {
            throw new IllegalStateException(name + " is running");
        }
        kind = other;
    }

    /** Sets additional JVM options for all later starts. */
    void setJavaOptions(String options) {
        javaOptions = options;
    }

    String peerUrl() {
        return peerUrl;
    }

    String clientUrl() {
        return clientUrl;
    }

    Admin admin() {
        return admin;
    }

    /** Returns a client that uses only this member. */
    synchronized Client client() {
        var known = client;
        if (known == null) {
            known = Client.builder().endpoints(clientUrl).build();
            client = known;
        }
        return known;
    }

    long id() {
        return Waiting.until(name + " tells its id", admin::status, status -> status.id() != 0)
                .id();
    }

    /** Starts the process with the flags for this cluster, without waiting. */
    void spawn(String initialCluster, String state, List<String> extraFlags) {
        flags = new ArrayList<>(List.of(
                "--name", name,
                "--data-dir", directory.resolve("data").toString(),
                "--listen-client-urls", clientUrl,
                "--advertise-client-urls", clientUrl,
                "--listen-peer-urls", peerUrl,
                "--initial-advertise-peer-urls", peerUrl,
                "--initial-cluster", initialCluster,
                "--initial-cluster-token", "mixed",
                "--initial-cluster-state", state));
        flags.addAll(extraFlags);
        spawn();
    }

    /** Starts the process with the flags of its last start, without waiting. */
    void spawn() {
        var command = new ArrayList<String>();
        command.add(kind.program().toString());
        command.addAll(flags);
        var builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().put("KVORUM_JAVA_OPTS", ShortLived.JAVA_OPTIONS + " " + javaOptions);
        starts++;
        process.spawn(builder);
    }

    /** Waits until the member serves clients. */
    void awaitReady() {
        var polling = Await.every(50).atMost(START_TIMEOUT).ignoring(IOException.class::isInstance);
        process.await(polling, "status of " + name, () -> isAlive() && admin.status() != null);
        ready = true;
    }

    /** Starts the process with the flags of its last start, and waits until it serves clients. */
    void restart() {
        spawn();
        awaitReady();
    }

    /** Takes the data of a stopped member away, like the loss of its disk. */
    void loseData() throws IOException {
        Files.move(directory.resolve("data"), directory.resolve("lost." + starts));
    }

    /** Removes a flag for all later starts. */
    void dropFlag(String flag) {
        flags = flags.stream().filter(other -> !other.equals(flag)).toList();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Returns whether the process is running and has served clients. */
    boolean isReady() {
        return ready && isAlive();
    }

    /** Kills the process, like kill -9. */
    void kill() throws InterruptedException {
        ready = false;
        process.kill();
    }

    /** Asks the process to end. */
    void terminate() throws InterruptedException {
        ready = false;
        process.terminate();
    }

    /** Waits until the process has ended, and returns its exit status. */
    int awaitEnd() throws InterruptedException {
        return process.awaitEnd(Duration.ofMinutes(2));
    }

    /** Returns the process' output since its last start. */
    List<String> lines() {
        return process.log();
    }

    /** Returns the last lines of the process' output since its last start. */
    String log() {
        var lines = lines();
        return process.logFile() + ":\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    }

    /** Returns how many lines of the output since the last start contain the text. */
    long logged(String text) throws IOException {
        return lines().stream().filter(line -> line.contains(text)).count();
    }

    /** Kills the process if it is still running. */
    @Override
    public void close() {
        ready = false;
        synchronized (this) {
            if (client != null) {
                client.close();
                client = null;
            }
        }
        process.close();
    }

    @Override
    public String toString() {
        return name + " (" + kind + ")";
    }
}
