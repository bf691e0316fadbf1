// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.bytes.Bytes;
import org.kvorum.frames.Frames;
import org.kvorum.http.call.CallEvents;
import org.kvorum.http.call.CallTransport;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.http.call.InboundMessage;
import org.kvorum.http.call.OutputPool;
import org.kvorum.http.call.ServerErrors;

/** Reads that reserve their memory, on whole connections. */
final class WaitingReadsTest {
    private static final int WINDOW_BYTES = 1 << 30;

    private final MemoryBudget.Pool pool = new MemoryBudget.Pool(4 << 20);
    private final ConnectionMemory memory = new ConnectionMemory(pool, new ServerErrors(""), () -> 0);
    private final List<Read> reads = new ArrayList<>();

    /** The reads that wait for the leader. */
    private final List<Read> pending = new ArrayList<>();

    static IntStream seeds() {
        return IntStream.range(0, 40);
    }

    /** The responses are several times the memory. Sockets or windows are slow, and some calls end early. */
    @ParameterizedTest
    @MethodSource("seeds")
    void answersEachReadOfABurstOnceAndDisconnectsNoClient(int seed) throws Exception {
        var random = new Random(seed);
        var clients = new ArrayList<Client>();
        for (int i = 0; i < 30; i++) {
            clients.add(client(random.nextBoolean()));
        }
        for (int stream = 1; stream < 60; stream += 2) {
            for (var client : clients) {
                var read = open(client, stream, random.nextInt(20) == 0 ? Map.of("grpc-timeout", "150m") : Map.of());
                read.length = random.nextInt(64 * 1024);
                read.linearizable = random.nextBoolean();
                read.execute();
                assertThat(memory.responseBytes()).isLessThan(pool.bytesMax());
                if (random.nextInt(20) == 0) {
                    client.number(Frames.RST_STREAM, 1 + 2 * random.nextInt(stream / 2 + 1), 8);
                }
                if (random.nextInt(10) == 0) {
                    step(clients.get(random.nextInt(clients.size())), random);
                }
            }
        }
        var left = clients.remove(0);
        left.channel.finishAndReleaseAll();
        for (int round = 0; round < 200; round++) {
            clients.forEach(client -> step(client, random));
        }

        assertThat(clients).allMatch(client -> client.channel.isOpen());
        assertThat(reads).hasSize(900).allMatch(read -> read.outcomes == 1 && (read.complete || read.canceled));
        assertThat(memory.responseBytes()).isZero();
        clients.forEach(client -> client.channel.finishAndReleaseAll());
        assertThat(pool.used()).isZero();
    }

    /** Short messages reserve nothing, so the channel must not take more of them than the connection's share. */
    @ParameterizedTest
    @MethodSource("seeds")
    void streamsOfShortMessagesLeaveMemoryForAPromptClient(int seed) throws Exception {
        var random = new Random(seed);
        var clients = new ArrayList<Client>();
        for (int i = 20 + random.nextInt(40); i > 0; i--) {
            clients.add(client(true));
            open(clients.getLast(), 1, Map.of());
        }
        var message = Bytes.wrap(new byte[1 + random.nextInt(1 << random.nextInt(5, 11))]);
        for (int round = 0; round < 300; round++) {
            for (int i = 0; i < clients.size(); i++) {
                var client = clients.get(i);
                if (reads.get(i).call.isReady()) {
                    reads.get(i).call.send(Bytes.EMPTY, message);
                }
                client.socketBytes += random.nextInt(4);
                client.channel.runPendingTasks();
            }
        }

        assertThat(clients).allMatch(client -> client.channel.isOpen());
        assertThat(memory.account().output().hasRoom(20_000, false)).isTrue();
        for (var client : clients) {
            client.socketBytes = Long.MAX_VALUE;
            client.channel.flush();
            client.channel.runPendingTasks();
        }
        assertThat(memory.responseBytes()).isZero();
        clients.forEach(client -> client.channel.finishAndReleaseAll());
    }

    @Test
    void aReadWaitsNeitherForOtherClientsNorForAStream() throws Exception {
        fillWithSlowClients();
        var client = client(true);
        client.setting(Frames.SETTING_WINDOW_BYTES, 65_535);
        client.socketBytes = Long.MAX_VALUE;
        var watch = open(client, 1, Map.of());
        watch.call.send(Bytes.EMPTY, Bytes.wrap(new byte[100_000]));

        for (int stream = 3; stream < 20; stream += 2) {
            var read = open(client, stream, Map.of());
            read.length = 60_000;
            read.execute();
            client.channel.runPendingTasks();
            assertThat(read.complete).isTrue();
        }
        client.channel.finishAndReleaseAll();
    }

    @Test
    void aReadDoesNotWaitForTheWindowOfAnotherStream() throws Exception {
        fillWithSlowClients();
        var client = client(false);
        client.setting(Frames.SETTING_WINDOW_BYTES, 10_000);
        var first = open(client, 1, Map.of());
        var second = open(client, 3, Map.of());
        first.length = 9_000;
        second.length = 60_000;

        second.execute();
        first.execute();
        client.channel.runPendingTasks();

        assertThat(first.complete).isTrue();
        client.channel.finishAndReleaseAll();
    }

    @Test
    void shortResponsesOverlap() throws Exception {
        var client = client(true);

        for (int stream = 1; stream < 60; stream += 2) {
            var read = open(client, stream, Map.of());
            read.length = 3_000;
            read.execute();
        }

        assertThat(reads).filteredOn(read -> read.outcomes == 1).hasSize(30);
        client.channel.finishAndReleaseAll();
    }

    @Test
    void aStreamTakesLittleWhileMemoryIsShort() throws Exception {
        fillWithSlowClients();
        var client = client(false);
        client.setting(Frames.SETTING_WINDOW_BYTES, 0);
        var stream = open(client, 1, Map.of());
        long before = memory.responseBytes();
        while (stream.call.isReady()) {
            stream.call.send(Bytes.EMPTY, Bytes.wrap(new byte[30]));
            client.channel.runPendingTasks();
        }
        assertThat(memory.responseBytes() - before).isLessThan(2 * OutputPool.SMALL_BYTES);

        client.number(Frames.WINDOW_UPDATE, 1, WINDOW_BYTES);

        assertThat(stream.readySignals).isOne();
        client.channel.finishAndReleaseAll();
    }

    private void fillWithSlowClients() {
        memory.account().output().add(pool.bytesMax() / 8 * 3);
    }

    private void confirm() {
        var confirmed = List.copyOf(pending);
        pending.clear();
        confirmed.forEach(Read::respond);
    }

    private Client client(boolean largeWindow) {
        var client = new Client(
                this::begin,
                page -> {
                    throw new AssertionError(page);
                },
                Client.LIMITS,
                channel -> memory.account(channel));
        memory.account(client.channel).trust();
        client.setting(Frames.SETTING_WINDOW_BYTES, WINDOW_BYTES);
        if (largeWindow) {
            client.number(Frames.WINDOW_UPDATE, 0, WINDOW_BYTES);
            client.socketBytes = 0;
        }
        return client;
    }

    private CallEvents begin(CallTransport call) {
        var read = new Read(call);
        reads.add(read);
        return read;
    }

    private Read open(Client client, int stream, Map<String, String> headers) throws Exception {
        int index = reads.size();
        client.open(stream, headers);
        assertThat(reads).as("the calls that were not refused").hasSize(index + 1);
        return reads.get(index);
    }

    /** Lets the leader respond, and the client read a little. */
    private void step(Client client, Random random) {
        confirm();
        assertThat(client.channel.isOpen()).isTrue();
        int bytes = 1 + random.nextInt(60_000);
        client.socketBytes = Math.max(client.socketBytes, client.socketBytes + bytes);
        client.number(Frames.WINDOW_UPDATE, 0, bytes);
        client.channel.flush();
        client.pass(Duration.ofMillis(100));
        client.channel.releaseOutbound();
    }

    private final class Read implements CallEvents {
        final CallTransport call;
        int length;
        boolean linearizable;
        CompletableFuture<Runnable> reserved = new CompletableFuture<>();
        int readySignals;
        int outcomes;
        boolean complete;
        boolean canceled;

        Read(CallTransport call) {
            this.call = call;
        }

        void execute() {
            if (linearizable) {
                pending.add(this);
            } else {
                respond();
            }
        }

        void respond() {
            if (canceled) {
                outcomes++;
                return;
            }
            reserved = Objects.requireNonNull(call.memory()).output().reserve(length, false);
            var _ = reserved.whenComplete((release, failure) -> {
                outcomes++;
                if (release != null) {
                    call.respond(Bytes.wrap(new byte[length]));
                    release.run();
                }
            });
        }

        @Override
        public void onMessage(InboundMessage message) {}

        @Override
        public void onHalfClose() {}

        @Override
        public void onReady() {
            readySignals++;
        }

        @Override
        public void onCancel() {
            canceled = true;
            reserved.cancel(false);
        }

        @Override
        public void onComplete() {
            complete = true;
        }
    }
}
