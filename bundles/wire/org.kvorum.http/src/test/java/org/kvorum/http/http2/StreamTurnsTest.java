// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.bytes.Bytes;
import org.kvorum.frames.Frames;
import org.kvorum.http.call.CallEvents;
import org.kvorum.http.call.CallTransport;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.http.call.InboundMessage;
import org.kvorum.http.call.ServerErrors;

/** A stream with a flood of requests shares its event loop. */
final class StreamTurnsTest {
    private static final int MESSAGES = 2_000;

    private final MemoryBudget.Pool pool = new MemoryBudget.Pool(4 << 20);
    private final List<Long> received = new ArrayList<>();

    /** For each message, how many more were delivered before a task that was added then. */
    private final List<Integer> delays = new ArrayList<>();

    private boolean ended;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void otherTasksWaitForFewMessagesAndAllArriveInOrder(long seed) throws Exception {
        flood(seed);

        assertThat(delays).hasSize(MESSAGES).allMatch(delay -> delay <= 64);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void noneIsRefusedIfThereIsNoMemoryToHoldThem(long seed) throws Exception {
        pool.take(pool.bytesMax() - 12_000, pool.bytesMax());

        flood(seed);
    }

    private void flood(long seed) throws Exception {
        var random = new Random(seed);
        var memory = new ConnectionMemory(pool, new ServerErrors(""), () -> 0);
        var client = new Client(
                Receiver::new,
                _ -> {
                    throw new AssertionError("not a call");
                },
                Client.LIMITS,
                memory::account);
        client.open(1, Map.of());

        var bytes = Unpooled.buffer();
        for (int i = 0; i < MESSAGES; i++) {
            int flags = i == MESSAGES - 1 ? Frames.END_STREAM : 0;
            bytes.writeBytes(Client.message(1, Bytes.bigEndian(i).toByteArray(), flags));
        }
        while (bytes.isReadable()) {
            client.send(bytes.readBytes(Math.min(bytes.readableBytes(), 1 + random.nextInt(10_000))));
        }

        assertThat(received)
                .isEqualTo(IntStream.range(0, MESSAGES).asLongStream().boxed().toList());
        assertThat(ended).isTrue();
        client.channel.finishAndReleaseAll();
    }

    private final class Receiver implements CallEvents {
        private final CallTransport call;

        Receiver(CallTransport call) {
            this.call = call;
            call.request(1);
        }

        @Override
        public void onMessage(InboundMessage message) {
            received.add(message.message().longAt(0));
            int before = received.size();
            Objects.requireNonNull(call.memory()).later(0, () -> delays.add(received.size() - before));
            call.request(1);
        }

        @Override
        public void onHalfClose() {
            ended = received.size() == MESSAGES;
        }

        @Override
        public void onCancel() {}

        @Override
        public void onComplete() {}

        @Override
        public void onReady() {}
    }
}
