// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.http.call.ServerErrors;

/** Long messages that wait for others, whose clients read nothing. */
final class LargeResponsesWaitTest {
    private final LargeMessageSender answers =
            new LargeMessageSender(64 << 20, new ServerErrors(""), Duration.ofMillis(200), null);
    private volatile boolean reads;
    private long partBytes = 1;

    @AfterEach
    void close() {
        answers.close();
    }

    @Test
    void aMessageThatWaitsTooLongForAThreadIsRefused() throws Exception {
        var first = sendUntil(call -> call.started.isDone());
        var last = sendUntil(call -> call.refused.isDone());
        assertThat(last.refused.get()).hasMessageContaining("too many large responses");
        last.released.await();

        reads = true;
        send("b").released.await();
        first.released.await();
        assertThat(first.refused).isNotDone();
    }

    @Test
    void othersAreNotDelayed() throws Exception {
        for (int i = 0; i < 100; i++) {
            send("a");
        }
        var other = send("b");

        other.started.get();
        assertThat(other.refused).isNotDone();
    }

    @Test
    @SuppressWarnings("JUnitMethodInvoked") // the test itself is run under other conditions
    void othersAreNotDelayedByLargeParts() throws Exception {
        partBytes = 4 << 20;
        othersAreNotDelayed();
    }

    /** Sends one message after the other. On a busy machine, any of them can wait too long. */
    private Call sendUntil(Predicate<Call> outcome) {
        while (true) {
            var call = send("a");
            CompletableFuture.anyOf(call.started, call.refused).join();
            if (outcome.test(call)) {
                return call;
            }
        }
    }

    private Call send(String owner) {
        var call = new Call(owner);
        answers.stream(call, call);
        return call;
    }

    /** A call whose client reads nothing at first. */
    private final class Call implements LargeMessage, LargeMessageSender.Sink {
        private final String owner;
        private final CompletableFuture<Call> started = new CompletableFuture<>();
        private final CountDownLatch released = new CountDownLatch(1);
        private final CompletableFuture<RpcException> refused = new CompletableFuture<>();

        Call(String owner) {
            this.owner = owner;
        }

        @Override
        public String owner() {
            return owner;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void stream(LargeMessage message) {
            started.complete(this);
            try {
                answers.backpressure(() -> reads, new FakeCall().context()).awaitReady();
            } catch (IOException stopped) {
                // the test has ended
            }
        }

        @Override
        public void fail(RpcException error) {
            refused.complete(error);
        }

        @Override
        public long length() {
            return 2 << 20;
        }

        @Override
        public long partBytesMax() {
            return partBytes;
        }

        @Override
        public void read(ByteBuffer target) {
            throw new AssertionError("its sink reads nothing");
        }

        @Override
        public void release() {
            released.countDown();
        }
    }
}
