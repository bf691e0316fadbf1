// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.kvorum.bench.load.Ticks;

/** Runs an experiment with several servers in turns. Only one server, or one cluster, runs at a time. */
public final class Comparison {

    private final List<ServerKind> servers;
    private final int rounds;
    private final Path directory;
    private final Narrator narrator;

    /** An experiment with a new cluster, which has not been started. */
    interface Experiment {
        void run(Cluster cluster) throws IOException, InterruptedException;
    }

    /** @param directory for the servers' data, which is deleted when it is no longer needed */
    public Comparison(List<ServerKind> servers, int rounds, Path directory, Narrator narrator) {
        this.servers = List.copyOf(servers);
        this.rounds = rounds;
        this.directory = directory;
        this.narrator = narrator;
    }

    Narrator narrator() {
        return narrator;
    }

    Comparison withRounds(int otherRounds) {
        return new Comparison(servers, otherRounds, directory, narrator);
    }

    /** Returns a single turn of the last server, which is etcd if that takes part. */
    Comparison ofLastServer() {
        return new Comparison(List.of(servers.getLast()), 1, directory, narrator);
    }

    /** Runs the experiment with each server in each round, on the loopback interface. */
    void eachTurn(int members, Experiment experiment) throws IOException, InterruptedException {
        eachTurn(members, seats -> seats, experiment);
    }

    /** Runs the experiment with each server in each round. Every other round has the reverse order. */
    void eachTurn(int members, Function<List<Seat>, List<Seat>> placement, Experiment experiment)
            throws IOException, InterruptedException {
        List<ServerKind> order = new ArrayList<>(servers);
        for (int round = 0; round < rounds; round++) {
            for (ServerKind kind : order) {
                narrator.turn(kind, round, rounds);
                Path home = directory.resolve(kind.name());
                List<Seat> seats = placement.apply(Seat.free(members, Ticks.nanos()));
                try (Cluster cluster = new Cluster(kind, seats, home, narrator::complain)) {
                    experiment.run(cluster);
                }
                delete(home);
            }
            Collections.reverse(order);
        }
    }

    static void pause(Duration time) {
        CompletableFuture<Void> never = new CompletableFuture<>();
        never.completeOnTimeout(null, time.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
