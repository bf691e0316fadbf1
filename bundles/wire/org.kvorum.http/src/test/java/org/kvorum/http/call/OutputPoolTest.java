// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Generated clients in virtual time. In each tick, a client reads some bytes. */
final class OutputPoolTest {
    private static final int MIB = 1 << 20;
    private static final int POOL_BYTES = 4 * MIB;
    private static final int MESSAGE_BYTES_MAX = 400_000;
    private static final int TICK_MILLIS = 100;
    private static final int STALL_TICKS = 50;

    private static final int PROMPT = Integer.MAX_VALUE;
    private static final int FROZEN = 0;

    private final OutputPool pool = new OutputPool(POOL_BYTES, 10 * MIB);
    private final List<Client> clients = new ArrayList<>();
    private long nanos;

    static LongStream seeds() {
        var seed = Long.getLong("kvorum.seed");
        return seed == null ? LongStream.range(0, 60) : LongStream.of(seed);
    }

    /** The demand is many times the pool. Prompt clients never stop asking, so they could starve the others. */
    @ParameterizedTest
    @MethodSource("seeds")
    void everyClientThatReadsIsServedInOrderAndEveryByteReturns(long seed) {
        var random = new Random(seed);
        for (int i = 2 + random.nextInt(80); i > 0; i--) {
            int kind = random.nextInt(10);
            var client = new Client(kind == 0 ? FROZEN : kind < 3 ? PROMPT : 3_000 + random.nextInt(60_000));
            client.watches = random.nextBoolean();
        }
        int sizes = List.of(8_000, 64_000, MESSAGE_BYTES_MAX).get(random.nextInt(3));
        var awaited = new ArrayList<Message>();
        for (int tick = 0; tick < 30 || awaited.stream().anyMatch(Message::isPending); tick++) {
            assertThat(tick).as("the ticks until all are served").isLessThan(5_000);
            for (var client : clients) {
                if (tick < 30 && random.nextInt(3) == 0) {
                    var message = client.request(1 + random.nextInt(sizes));
                    if (client.bytesPerTick != FROZEN) {
                        awaited.add(message);
                    }
                } else if (client.bytesPerTick == PROMPT) {
                    for (int i = client.waiting.size(); i < 20; i++) {
                        client.request(60_000);
                    }
                }
                if (random.nextInt(30) == 0) {
                    client.waiting.stream()
                            .skip(random.nextInt(3))
                            .findFirst()
                            .ifPresent(message -> message.reserved.cancel(false));
                }
                if (tick < 30 && random.nextInt(300) == 0) {
                    client.leave();
                }
                assertThat(pool.used())
                        .isLessThanOrEqualTo(
                                POOL_BYTES + sizes + 60_000 + clients.size() * 2L * OutputPool.SMALL_BYTES);
            }
            tick();
        }
        assertThat(clients)
                .allMatch(client -> client.channel.isOpen() || client.left || client.bytesPerTick == FROZEN)
                .allMatch(client -> client.inOrder);
        clients.stream().filter(client -> client.bytesPerTick == FROZEN).forEach(Client::leave);
        while (clients.stream().anyMatch(client -> !client.waiting.isEmpty() || !client.unread.isEmpty())) {
            tick();
        }
        assertThat(pool.used()).isZero();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void slowClientsTakeTurnsAndDelayNoPromptOne(long seed) {
        var random = new Random(seed);
        int bytes = 20_000 + random.nextInt(MESSAGE_BYTES_MAX);
        var slow = Stream.generate(() -> new Client(bytes / 5))
                .limit(2 * POOL_BYTES / bytes)
                .toList();
        // The first one asks for everything before the others begin.
        for (var client : slow) {
            for (int i = 0; i < 12; i++) {
                client.request(bytes);
            }
        }
        var prompt = new Client(PROMPT);

        while (slow.stream().filter(client -> client.waiting.isEmpty()).count() < slow.size() / 2) {
            assertThat(prompt.request(OutputPool.SMALL_BYTES).reserved).isDone();
            tick();
            // Until each has had one turn, it is not known that they are slow.
            if (slow.stream().allMatch(client -> client.served > 1)) {
                assertThat(prompt.request(64_000).reserved).isDone();
                tick();
            }
        }

        assertThat(slow).allMatch(client -> client.served >= 10);
        assertThat(prompt.waiting).isEmpty();
    }

    /** Their sockets take the first messages, so at first they look as fast as a prompt client. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aCrowdOfNewClientsDelaysNoPromptOne(long seed) {
        var random = new Random(seed);
        var prompt = new Client(PROMPT);
        prompt.request(20_000);
        tick();
        int bytes = 10_000 + random.nextInt(140_000);
        var crowd = Stream.generate(() -> new Client(bytes / (2 + random.nextInt(8))))
                .limit(3 * POOL_BYTES / bytes)
                .toList();
        for (int i = 0; i < 4; i++) {
            crowd.forEach(client -> client.request(bytes));
        }

        while (crowd.stream().anyMatch(client -> !client.waiting.isEmpty())) {
            assertThat(prompt.request(20_000).reserved).isDone();
            tick();
        }
    }

    /** The client has updated its window at once, but the loop sees that only after its other work. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aBusyEventLoopMakesNoClientSlow(long seed) {
        var random = new Random(seed);
        var prompt = new Client(PROMPT);
        prompt.request(20_000);
        tick();
        for (int i = 0; i < 60; i++) {
            new Client(1).request(60_000);
        }
        ticks(3);

        for (int i = 0; i < 10; i++) {
            prompt.account.streams(true, true, 0);
            for (int turns = 1 + random.nextInt(4); turns > 0; turns--) {
                pass(random.nextInt(1_000));
                prompt.channel.runPendingTasks();
                prompt.account.streams(turns > 1, true, 0);
            }
            assertThat(prompt.request(20_000).reserved).isDone();
            tick();
        }
    }

    @Test
    void aStreamOfNewClientsStarvesNoLongResponse() {
        var known = new Client(PROMPT);
        known.request(20_000);
        tick();
        var crowd = new ArrayDeque<Client>();
        Runnable arrive = () -> {
            crowd.add(new Client(PROMPT));
            crowd.getLast().request(60_000);
        };
        for (int i = 0; i < 100; i++) {
            arrive.run();
        }
        var list = known.request(200_000);

        for (int i = 0; i < 200; i++) {
            arrive.run();
            crowd.getFirst().channel.runPendingTasks();
            crowd.removeFirst().read();
        }
        known.channel.runPendingTasks();

        assertThat(list.reserved).isCompleted();
    }

    @Test
    void aLongResponseDoesNotWaitForSlowWatchers() {
        for (int i = 0; i < 100; i++) {
            var watcher = new Client(1);
            watcher.watches = true;
            watcher.request(MESSAGE_BYTES_MAX);
        }
        ticks(3);

        assertThat(new Client(PROMPT).request(MIB).reserved).isCompleted();
    }

    @Test
    void aStalledClientIsClosedOnlyWhileAnotherWaits() {
        var frozen = new Client(FROZEN);
        var slow = new Client(10);
        frozen.request(2 * MIB);
        slow.request(2 * MIB);
        frozen.request(MIB);
        ticks(3 * STALL_TICKS);
        assertThat(frozen.channel.isOpen()).isTrue();

        var waiting = new Client(PROMPT).request(MIB);
        assertThat(waiting.reserved).isNotDone();
        ticks(12);

        assertThat(frozen.channel.isOpen()).isFalse();
        assertThat(slow.channel.isOpen()).isTrue();
        assertThat(waiting.reserved).isCompleted();
    }

    /** The socket buffer may also hold a whole window, whose update comes only when much of that has arrived. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientThatReadsFromALargeSocketBufferIsNotStalled(boolean waitsForWindow) {
        var slow = new Client(FROZEN);
        slow.millisSinceSent = 300;
        slow.request(POOL_BYTES);
        slow.account.streams(waitsForWindow, false, 0);
        slow.account.socket(!waitsForWindow, false);
        new Client(PROMPT).request(MIB);
        ticks(3 * STALL_TICKS);
        assertThat(slow.channel.isOpen()).isTrue();

        slow.millisSinceSent = 6_000;
        ticks(12);

        assertThat(slow.channel.isOpen()).isFalse();
    }

    @Test
    void aClientThatOpensNoWindowIsStalledAlthoughItPings() {
        var frozen = new Client(FROZEN);
        frozen.millisSinceSent = 300;
        frozen.request(POOL_BYTES);
        frozen.account.streams(true, false, 0);
        frozen.account.socket(false, false);
        var waiting = new Client(PROMPT).request(MIB);

        ticks(13 * STALL_TICKS);

        assertThat(waiting.reserved).isCompleted();
    }

    @Test
    void manySmallStalledClientsBlockNobodyForLong() {
        var frozen = Stream.generate(() -> new Client(FROZEN)).limit(1_400).toList();
        frozen.forEach(client -> client.request(3_000));
        var waiting = new Client(PROMPT).request(60_000);

        ticks(STALL_TICKS - 1);
        assertThat(frozen).allMatch(client -> client.channel.isOpen());
        assertThat(waiting.reserved).isNotDone();

        ticks(14);
        assertThat(waiting.reserved).isCompleted();
    }

    @Test
    void aMessageThatIsLargerThanThePoolIsSent() {
        var client = new Client(MIB);
        var first = client.request(2 * POOL_BYTES);
        var second = client.request(2 * POOL_BYTES);
        assertThat(first.reserved).isCompleted();

        ticks(7);
        assertThat(second.reserved).isNotDone();
        ticks(3);
        assertThat(second.reserved).isCompleted();
    }

    @Test
    void outputThatCannotWaitEvictsTheClientThatHasReadLeastRecentlyAtTheCeiling() {
        var slow = new Client(10);
        var frozen = new Client(FROZEN);
        var last = new Client(10);
        slow.send(4 * MIB);
        frozen.send(4 * MIB);
        last.send(2 * MIB);
        ticks(2);
        assertThat(clients).allMatch(client -> client.channel.isOpen());

        last.send(MIB);
        ticks(2);

        assertThat(clients).filteredOn(client -> !client.channel.isOpen()).containsExactly(frozen);
        assertThat(pool.used()).isEqualTo(7L * MIB);
    }

    private void ticks(int count) {
        for (int i = 0; i < count; i++) {
            tick();
        }
    }

    private void tick() {
        for (int i = 0; i < 4; i++) {
            pass(TICK_MILLIS / 5);
            clients.forEach(client -> client.channel.runScheduledPendingTasks());
        }
        pass(TICK_MILLIS / 5);
        for (var client : clients) {
            client.channel.runPendingTasks();
            client.read();
        }
    }

    private void pass(long millis) {
        nanos += TimeUnit.MILLISECONDS.toNanos(millis);
        clients.forEach(client -> client.channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS));
    }

    private record Message(CompletableFuture<Runnable> reserved, int number) {
        boolean isPending() {
            return !reserved.isDone();
        }
    }

    private final class Client {
        final EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        long millisSinceSent = Long.MAX_VALUE;
        final OutputPool.Account account =
                pool.open(new ReadProgress(channel, () -> nanos, _ -> millisSinceSent), true, true);
        final Queue<Message> waiting = new ArrayDeque<>();
        final Queue<Integer> unread = new ArrayDeque<>();
        final int bytesPerTick;
        long readBytes;
        int requested;
        int lastServed;
        int served;
        boolean inOrder = true;
        boolean left;
        boolean watches;

        Client(int bytesPerTick) {
            this.bytesPerTick = bytesPerTick;
            channel.freezeTime();
            channel.closeFuture().addListener(closed -> {
                account.close();
                unread.clear();
            });
            clients.add(this);
        }

        Message request(int bytes) {
            var message = new Message(account.reserve(bytes, watches), ++requested);
            boolean waits = message.isPending();
            waiting.add(message);
            var _ = message.reserved.whenComplete((release, canceled) -> {
                waiting.remove(message);
                if (release != null) {
                    // What need not wait may overtake.
                    inOrder &= !waits || lastServed < message.number;
                    lastServed = waits ? message.number : lastServed;
                    served++;
                    // The message is built within its reservation.
                    if (channel.isOpen()) {
                        unread.add(bytes);
                        account.socket(bytesPerTick != PROMPT, false);
                    }
                }
            });
            return message;
        }

        void send(int bytes) {
            if (channel.isOpen()) {
                account.add(bytes);
                unread.add(bytes);
                account.socket(bytesPerTick != PROMPT, false);
            }
        }

        void read() {
            if (unread.isEmpty() || bytesPerTick == FROZEN) {
                return;
            }
            readBytes += bytesPerTick;
            while (!unread.isEmpty() && unread.element() <= readBytes) {
                readBytes -= unread.element();
                account.add(-unread.remove());
            }
            readBytes = unread.isEmpty() ? 0 : readBytes;
            account.socket(!unread.isEmpty(), true);
        }

        void leave() {
            left = true;
            var _ = channel.close();
        }
    }
}
