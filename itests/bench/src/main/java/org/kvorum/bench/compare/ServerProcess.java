// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kvorum.bench.load.ProcessUsage;

/** A process of one member, started by this program. */
final class ServerProcess implements AutoCloseable {

    private static final long TERM_SECONDS_MAX = 60;
    private static final int LOG_LINES_SHOWN = 15;

    private final String title;
    private final Process process;
    private final InetSocketAddress address;
    private final Path log;
    private final Consumer<String> complaints;
    private final Thread onExit = new Thread(this::killAll, "kill server");
    private List<ProcessHandle> children = List.of();

    private ServerProcess(
            String title, Process process, InetSocketAddress address, Path log, Consumer<String> complaints) {
        this.title = title;
        this.process = process;
        this.address = address;
        this.log = log;
        this.complaints = complaints;
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    /**
     * Starts a member and returns at once.
     *
     * @param seats the seats of all members, including this one
     * @param directory the directory for its data and its log; may exist already
     * @param complaints receives problems with stopping the member
     */
    static ServerProcess start(
            ServerKind kind, Seat seat, List<Seat> seats, Path directory, Consumer<String> complaints)
            throws IOException {
        String title = seats.size() == 1 ? kind.name() : kind.name() + " " + seat.name();
        var command = kind.command(directory.resolve("data"), seat, seats);
        return start(title, command, seat.clientAddress(), directory, complaints);
    }

    static ServerProcess start(
            String title, List<String> command, InetSocketAddress address, Path directory, Consumer<String> complaints)
            throws IOException {
        Files.createDirectories(directory);
        Path log = directory.resolve("server.log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .redirectOutput(log.toFile());
        return new ServerProcess(title, builder.start(), address, log, complaints);
    }

    /** Returns the kind of server and, in a cluster of several, the member's name. */
    String title() {
        return title;
    }

    InetSocketAddress address() {
        return address;
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Completes when the process has ended, with a message that includes the end of its log. */
    CompletableFuture<String> ended() {
        return process.onExit()
                .thenApply(ended -> title + " ended with status " + ended.exitValue() + ":\n" + logTail());
    }

    /** Returns the resources used by the process and its children. */
    Optional<ProcessUsage> usage() {
        return Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .flatMap(handle -> ProcessUsage.of(handle.pid()).stream())
                .reduce(ProcessUsage::plus);
    }

    /** Sends SIGTERM and returns at once. */
    void terminate() {
        children = process.descendants().toList();
        process.destroy();
    }

    /** Waits until a member that was asked to stop has stopped, and checks that no child process is left. */
    void awaitEnd() throws InterruptedException {
        if (!process.waitFor(TERM_SECONDS_MAX, TimeUnit.SECONDS)) {
            complaints.accept(title + " did not stop on SIGTERM within " + TERM_SECONDS_MAX + " s; killed");
            process.destroyForcibly().waitFor();
        }
        for (ProcessHandle child : children) {
            if (child.isAlive()) {
                complaints.accept(title + " left process " + child.pid() + " behind; killed");
                child.destroyForcibly();
            }
        }
        Runtime.getRuntime().removeShutdownHook(onExit);
    }

    /** Stops the member with SIGTERM, and returns when it has ended. */
    void stop() throws InterruptedException {
        terminate();
        awaitEnd();
    }

    /** Kills the member with SIGKILL, and returns when it has ended. */
    void kill() throws InterruptedException {
        killAll();
        process.waitFor();
        Runtime.getRuntime().removeShutdownHook(onExit);
    }

    @Override
    public void close() {
        if (process.isAlive()) {
            killAll();
            process.onExit().join();
        }
    }

    private void killAll() {
        List<ProcessHandle> all = new ArrayList<>(process.descendants().toList());
        all.add(process.toHandle());
        all.forEach(ProcessHandle::destroyForcibly);
    }

    boolean hasLogged(String text) {
        try {
            return Files.readString(log, StandardCharsets.ISO_8859_1).contains(text);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Returns the end of the member's log. */
    String logTail() {
        try {
            List<String> lines = Files.readAllLines(log);
            return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES_SHOWN), lines.size()));
        } catch (IOException unreadable) {
            return "(no log: " + unreadable.getMessage() + ")";
        }
    }
}
