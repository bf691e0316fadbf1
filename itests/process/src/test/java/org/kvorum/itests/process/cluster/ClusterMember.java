// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import io.etcd.jetcd.Client;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.itests.support.MemberProcess;

/** A member of a cluster of processes, with a client that uses only this member. One thread at a time. */
public final class ClusterMember implements AutoCloseable {
    /** The beginning of the line that a member logs when it finds corruption. */
    public static final String CORRUPTION_FOUND = "the data of this member is corrupt";

    private static final int IN_METADATA_RECORD = 40;

    private final MemberProcess process;
    private Unit unit;
    private @Nullable Client client;

    ClusterMember(Unit unit) {
        this.unit = unit;
        try {
            Files.createDirectories(unit.directory());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.process = new MemberProcess(unit.directory(), unit.flags());
    }

    /** Returns the member's name. */
    public String name() {
        return unit.name();
    }

    /** Returns its settings. */
    public Unit unit() {
        return unit;
    }

    /** Changes its settings for the next start. */
    public void setUnit(Unit next) {
        unit = next;
        process.setFlags(next.flags());
    }

    /** Returns its process. */
    public MemberProcess process() {
        return process;
    }

    /** Returns its client URL. */
    public String clientUrl() {
        return unit.clientUrl();
    }

    /** Returns a client that uses only this member, without retries. */
    public Client client() {
        if (client == null) {
            client = Security.apply(Client.builder(), unit.host())
                    .endpoints(unit.clientUrl())
                    .retryMaxAttempts(1)
                    .build();
        }
        return client;
    }

    /** Starts the process and returns at once. */
    public void spawn() {
        closeClient();
        process.spawn();
    }

    /** Starts the process and waits until it is ready. */
    public void start() {
        spawn();
        process.awaitReady();
    }

    /** Kills the process, like kill -9. */
    public void kill() throws InterruptedException {
        process.kill();
    }

    /** Deletes the member's data, to simulate the loss of its disk. */
    public void wipe() {
        try (var files = Files.walk(unit.dataDirectory())) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Flips a bit in each copy of the text in the member's database. */
    public void corruptionStore(String text) {
        var database = unit.dataDirectory().resolve("member/snap/db");
        try {
            var content = Files.readString(database, StandardCharsets.ISO_8859_1);
            for (int at = content.indexOf(text); at >= 0; at = content.indexOf(text, at + 1)) {
                flip(database, at);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Flips a bit in the largest table file of {@code rocksdb}, if there is one yet. */
    public void corruptTable() {
        try (var files = Files.walk(unit.dataDirectory().resolve("member/kvorum"))) {
            var largest = files.filter(file -> file.toString().endsWith(".sst"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()));
            if (largest.isPresent()) {
                flip(largest.get(), Files.size(largest.get()) / 4);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Flips a bit in the last segment of the member's log, in a record that every start reads. */
    public void corruptionLog() {
        try (var files = Files.list(unit.dataDirectory().resolve("member/wal"))) {
            var segments = files.filter(file -> file.toString().endsWith(".wal"));
            flip(segments.max(Comparator.naturalOrder()).orElseThrow(), IN_METADATA_RECORD);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void flip(Path path, long position) throws IOException {
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(position);
            int old = file.read();
            file.seek(position);
            file.write(old ^ 1);
        }
    }

    /** Returns whether a line of its log, since the start of its process, contains the text. */
    public boolean hasLogged(String text) {
        return process.log().stream().anyMatch(line -> line.contains(text));
    }

    /** Waits for a line of its log. */
    public void awaitLine(String text, Duration timeout) {
        process.awaitLine(text, timeout);
    }

    private void closeClient() {
        // a client increases its delay after each failed attempt, so use a new one for each start
        if (client != null) {
            client.close();
            client = null;
        }
    }

    @Override
    public void close() {
        process.close();
        closeClient();
    }

    /** Runs {@code kvorumctl} against this member, and returns its output and its errors. */
    String kvorumctl(String input, String... arguments) {
        var command = new ArrayList<>(List.of(
                MemberProcess.program()
                        .resolveSibling("distro/target/kvorum/bin/kvorumctl")
                        .toString(),
                "--endpoints=" + clientUrl()));
        command.addAll(List.of(arguments));
        try {
            var file = Files.writeString(unit().dataDirectory().resolveSibling("input"), input);
            var started = new ProcessBuilder(command)
                    .redirectInput(file.toFile())
                    .redirectErrorStream(true)
                    .start();
            return new String(started.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
