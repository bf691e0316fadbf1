// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kvorum.bench.h2.Links;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.h2.Payload;
import org.kvorum.bench.load.Exchange;
import org.kvorum.bench.load.LeaderSearch;
import org.kvorum.bench.load.ProcessUsage;
import org.kvorum.bench.load.Ticks;
import org.kvorum.bench.load.Wire;

/**
 * A cluster of one or more members of one kind on this machine. The members keep their ports and their data when they
 * are stopped and started again. One thread at a time.
 */
final class Cluster implements AutoCloseable {

    private static final Duration READY_LIMIT = Duration.ofMinutes(10);

    private final ServerKind kind;
    private final List<Seat> seats;
    private final Path directory;
    private final Consumer<String> complaints;
    private final List<ServerProcess> members = new ArrayList<>();
    private long spawnedNanos;

    /**
     * Creates a cluster without starting it.
     *
     * @param directory the members' data and logs; may exist already
     * @param complaints receives problems with stopping members
     */
    Cluster(ServerKind kind, List<Seat> seats, Path directory, Consumer<String> complaints) {
        this.kind = kind;
        this.seats = List.copyOf(seats);
        this.directory = directory;
        this.complaints = complaints;
    }

    ServerKind kind() {
        return kind;
    }

    /** Returns a cluster with the same ports and data, and more arguments. It is not started. */
    Cluster with(List<String> arguments) {
        return new Cluster(kind.with(arguments), seats, directory, complaints);
    }

    /** Returns a cluster with the same ports and data, whose members this command starts. It is not started. */
    Cluster behind(List<String> launcher) {
        return new Cluster(
                kind, seats.stream().map(seat -> seat.at(seat.host(), launcher)).toList(), directory, complaints);
    }

    /** Returns the directory for all its files. */
    Path directory() {
        return directory;
    }

    String clientUrl(int index) {
        return seats.get(index).clientUrl();
    }

    /** Starts all members at the same time and returns at once. */
    void start() throws IOException {
        spawnedNanos = Ticks.nanos();
        members.clear();
        for (Seat seat : seats) {
            members.add(ServerProcess.start(kind, seat, seats, directory.resolve(seat.name()), complaints));
        }
    }

    int size() {
        return seats.size();
    }

    /** Returns the client addresses of the members, in the order of their seats. */
    List<InetSocketAddress> addresses() {
        return members.stream().map(ServerProcess::address).toList();
    }

    ServerProcess member(int index) {
        return members.get(index);
    }

    /** Waits until all members serve clients. Returns the seconds since {@link #start}. */
    double awaitReady() throws IOException, InterruptedException {
        return (awaitServing(members) - spawnedNanos) / 1e9;
    }

    /** Waits until members or proxies respond to a linearizable read, several also to a put. Returns that time. */
    static long awaitServing(List<ServerProcess> servers) throws IOException, InterruptedException {
        var methods = servers.size() == 1 ? List.of(Method.RANGE) : List.of(Method.RANGE, Method.PUT);
        Payload key = out -> Wire.bytes(out, 1, "started".getBytes(StandardCharsets.US_ASCII));
        try (Links links =
                Links.open(servers.stream().map(ServerProcess::address).toList(), servers.size())) {
            var responses = links.all().stream()
                    .flatMap(link -> methods.stream().map(method -> Exchange.untilOk(link, method, key, _ -> {})));
            await(CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new)), servers);
            return Ticks.nanos();
        }
    }

    private static void await(CompletableFuture<?> answered, List<ServerProcess> members)
            throws IOException, InterruptedException {
        CompletableFuture<Object> ended = CompletableFuture.anyOf(
                members.stream().map(ServerProcess::ended).toArray(CompletableFuture<?>[]::new));
        try {
            CompletableFuture.anyOf(answered, ended).get(READY_LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw new IOException(failed.getCause());
        } catch (TimeoutException slow) {
            StringBuilder text = new StringBuilder("no answer within " + READY_LIMIT);
            members.forEach(member -> text.append('\n').append(member.title() + ":\n" + member.logTail()));
            throw new IOException(text.toString(), slow);
        }
        if (!answered.isDone()) {
            throw new IOException(String.valueOf(ended.join()));
        }
    }

    /** Starts a member that has been added. The caller ends it. */
    ServerProcess join(Seat seat) throws IOException {
        var all = Stream.concat(seats.stream(), Stream.of(seat)).toList();
        var joining = kind.with(List.of("--initial-cluster-state=existing"));
        return ServerProcess.start(joining, seat, all, directory.resolve(seat.name()), complaints);
    }

    /** Returns the arguments with which a restore creates the data directory of a member. */
    List<String> identity(int index, Path dataDirectory) {
        return ServerKind.identity(dataDirectory, seats.get(index), seats);
    }

    /** Returns the index of the leader, after all members agree on it. */
    int leader() throws IOException, InterruptedException {
        return LeaderSearch.among(addresses(), READY_LIMIT);
    }

    /** Returns the resources used by all members together; empty if one of them is not running. */
    Optional<ProcessUsage> usage() {
        var usages = members.stream().flatMap(member -> member.usage().stream()).toList();
        return usages.size() < members.size()
                ? Optional.empty()
                : usages.stream().reduce(ProcessUsage::plus);
    }

    /** Returns the CPU time of all members; throws if one of them is not running. */
    long cpuMicros() throws IOException {
        long micros = 0;
        for (ServerProcess member : members) {
            micros += member.usage()
                    .orElseThrow(() -> new IOException(member.title() + " has exited:\n" + member.logTail()))
                    .cpuMicros();
        }
        return micros;
    }

    /** Stops all members at the same time with SIGTERM, and returns when they have ended. */
    void stop() throws InterruptedException {
        members.forEach(ServerProcess::terminate);
        for (ServerProcess member : members) {
            member.awaitEnd();
        }
    }

    /** Kills all members, and returns when they have ended. */
    void kill() throws InterruptedException {
        for (ServerProcess member : members) {
            member.kill();
        }
    }

    @Override
    public void close() {
        members.forEach(ServerProcess::close);
    }
}
