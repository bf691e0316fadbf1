// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.client.Get;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.Relay;

/**
 * Injects faults for {@code -Dkvorum.soak.seconds} between a server and a {@link SoakClient}, which has its own JVM.
 * Afterwards, the client must have the heap, threads and connections of its start, and hold nothing else.
 */
@Tag("full")
final class SoakTest {
    private static final Duration FAULTS = Duration.ofSeconds(Long.getLong("kvorum.soak.seconds", 8));
    private static final Duration SETTLING_MAX = Duration.ofMinutes(3);

    private static final int MEMBERS = 3;

    /** For classes that are loaded late, and buffers and tables that have grown. */
    private static final long HEAP_TOLERANCE_BYTES = 512 << 10;

    /** The permanent watches of the client. Each can keep a replaced connection open. */
    private static final int WATCHES = 5;

    /** The buffers of a connection that has sent large values. */
    private static final long CONNECTION_BYTES = 320 << 10;

    private final long seed = Long.getLong("kvorum.seed", System.nanoTime());
    private final Random random = new Random(seed);

    private record Usage(
            long heapBytes, long connectionThreads, long threads, long connections, long leases, long temporaryKeys) {
        boolean isAtMost(Usage start) {
            return heapBytes
                            <= start.heapBytes
                                    + HEAP_TOLERANCE_BYTES
                                    + Math.max(0, connections - MEMBERS) * CONNECTION_BYTES
                    && connectionThreads <= 2 * connections
                    && threads <= start.threads;
        }

        /** The leases are those of the registration, of the candidacy, and for shared locks. */
        boolean isResting() {
            return connections <= MEMBERS + WATCHES && leases <= 3 && temporaryKeys == 0;
        }
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void endsAsItBegan(@TempDir Path directory) throws Exception {
        try (var server = new Server(false, directory, "http://127.0.0.1:PORT");
                var one = new Relay(server.url());
                var two = new Relay(server.url());
                var three = new Relay(server.url())) {
            var relays = List.of(one, two, three);
            var client = ClientJvm.command(
                            List.of("-Xmx64m", "-XX:MarkSweepDeadRatio=0"),
                            SoakClient.class,
                            one.url(),
                            two.url(),
                            three.url())
                    .redirectError(directory.resolve("errors").toFile())
                    .start();
            try {
                soak(server, relays, client);
            } catch (IOException | AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + Files.readString(directory.resolve("errors")), e);
            } finally {
                client.destroyForcibly();
            }
        }
    }

    private void soak(Server server, List<Relay> relays, Process client) throws IOException, InterruptedException {
        // The start is after some work without faults, so that the classes are loaded.
        request(client, "work");
        Thread.sleep(FAULTS.toMillis() / 60 + 2000);
        request(client, "rest");
        ClientContract.await(() -> relays.stream().allMatch(relay -> relay.connections() > 0));
        var start = settle(server, relays, client, Usage::isResting);
        System.out.println("start: " + start);

        request(client, "work");
        int faults = 0;
        for (long end = System.nanoTime() + FAULTS.toNanos();
                System.nanoTime() - end < 0 && client.isAlive();
                faults++) {
            injectFault(server, relays);
        }
        var work = request(client, "rest");
        var rested = settle(server, relays, client, usage -> usage.isResting() && usage.isAtMost(start));
        // Without watches, the client itself must close all replaced connections.
        request(client, "release");
        var end = settle(
                server,
                relays,
                client,
                usage -> usage.isAtMost(start)
                        && usage.leases == 0
                        && usage.connections == MEMBERS
                        && relays.stream().allMatch(relay -> relay.connections() == 1));
        System.out.println("soak: " + FAULTS + ", " + faults + " faults, "
                + relays.stream().mapToInt(Relay::accepted).sum() + " connections, " + work + "\nrested: " + rested
                + "\nend: " + end);
    }

    private void injectFault(Server server, List<Relay> relays) throws InterruptedException {
        var affected = random.nextBoolean() ? relays : List.of(relays.get(random.nextInt(relays.size())));
        switch (random.nextInt(13)) {
            case 0, 1 -> affected.forEach(Relay::cut);
            case 2, 3 -> affected.forEach(Relay::forget);
            case 4, 5 -> affected.forEach(Relay::freeze);
            case 6, 7, 8 -> affected.forEach(Relay::goAway);
            case 9 -> affected.forEach(relay -> relay.throttle(20_000));
            case 10, 11 -> {
                int limit = 1 + random.nextInt(32);
                affected.forEach(relay -> relay.limitStreams(limit));
                affected.forEach(Relay::goAway);
            }
            default -> server.restart();
        }
        // Some faults of a long run last longer than the leases.
        long longest = Math.min(FAULTS.toMillis() / 10, random.nextInt(8) == 0 ? 12_000 : 2000);
        Thread.sleep(random.nextLong(longest));
        relays.forEach(Relay::heal);
        Thread.sleep(random.nextLong(longest * 2));
    }

    private static Usage settle(Server server, List<Relay> relays, Process client, Predicate<Usage> expected)
            throws IOException, InterruptedException {
        return Await.every(500)
                .atMost(SETTLING_MAX)
                .until(() -> "the client releases its resources", () -> usage(server, relays, client), expected);
    }

    private static Usage usage(Server server, List<Relay> relays, Process client)
            throws IOException, InterruptedException {
        var numbers = request(client, "usage").split(" ", -1);
        var local = server.embedded().client();
        return new Usage(
                Long.parseLong(numbers[0]),
                Long.parseLong(numbers[1]),
                Long.parseLong(numbers[2]),
                relays.stream().mapToInt(Relay::connections).sum(),
                local.leases().all().join().size(),
                local.keyValue()
                        .get(Get.prefix("temporary/").countOnly())
                        .join()
                        .count());
    }

    private static String request(Process client, String line) throws IOException, InterruptedException {
        client.outputWriter().write(line + "\n");
        client.outputWriter().flush();
        Await.every(20).atMost(SETTLING_MAX).until(line, () -> {
            boolean ready = client.inputReader().ready();
            assertThat(ready || client.isAlive())
                    .as("the client responds to %s", line)
                    .isTrue();
            return ready;
        });
        return client.inputReader().readLine();
    }
}
