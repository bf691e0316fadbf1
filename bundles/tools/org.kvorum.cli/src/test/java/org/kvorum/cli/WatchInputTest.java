// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kvorum.proto.etcdserverpb.WatchGrpc;
import org.kvorum.proto.etcdserverpb.WatchRequest;
import org.kvorum.proto.etcdserverpb.WatchResponse;
import org.kvorum.proto.mvccpb.Event;

final class WatchInputTest {
    private final BlockingQueue<WatchRequest> asked = new LinkedBlockingQueue<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private Served served;

    /** Creates each watch with one event. */
    private final class Watches extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> reply) {
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    asked.add(request);
                    reply.onNext(WatchResponse.newBuilder().setCreated(true).build());
                    reply.onNext(WatchResponse.newBuilder()
                            .addEvents(Event.getDefaultInstance())
                            .build());
                }

                @Override
                public void onError(Throwable failure) {
                    ended.countDown();
                }

                @Override
                public void onCompleted() {
                    ended.countDown();
                }
            };
        }
    }

    /** One line; the end of the input follows when the server has received the watch. */
    @SuppressWarnings("InputStreamSlowMultibyteRead") // read a byte at a time
    private final class Line extends InputStream {
        private final byte[] line;
        private int next;

        Line(String text) {
            line = text.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public int read() throws IOException {
            if (next < line.length) {
                return line[next++];
            }
            try {
                assertThat(asked.take()).isNotNull();
            } catch (InterruptedException interrupted) {
                throw new IOException(interrupted);
            }
            return -1;
        }
    }

    @BeforeEach
    void serve() throws IOException {
        served = new Served(new Watches());
    }

    @AfterEach
    void end() {
        served.end();
    }

    @Test
    void endOfTheInputEndsItsWatches() throws Exception {
        assertThat(served.input(new Line("watch key\n")).run("watch", "-i")).isEqualTo(3);

        ended.await();
        // and they are not continued
        assertThat(asked.poll(500, TimeUnit.MILLISECONDS)).isNull();
    }

    @Test
    @SuppressWarnings("InputStreamSlowMultibyteRead") // read a byte at a time
    void failedProgramEndsTheCommand() {
        var line = new Line("watch key -- false\n");
        var unending = new InputStream() {
            @Override
            public int read() throws IOException {
                int next = line.read();
                return next >= 0 ? next : awaitInterrupt();
            }
        };

        assertThat(served.input(unending).programs((words, variables) -> 1).run("watch", "-i"))
                .isEqualTo(1);
        assertThat(served.errors()).isEqualTo("command [\"false\"] error (exit status 1)\n");
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    @SuppressWarnings("InputStreamSlowMultibyteRead") // read a byte at a time
    void signalEndsTheCommandWhileItWaitsForInput() {
        var unending = new InputStream() {
            @Override
            public int read() throws IOException {
                served.stop().tell();
                return awaitInterrupt();
            }
        };

        assertThat(served.input(unending).run("watch", "-i")).isEqualTo(130);
        assertThat(served.errors()).isEmpty();
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void watchWithoutAKeyEndsTheCommand() {
        assertThat(served.input("watch --prefix\n").run("watch", "-i")).isEqualTo(128);
        assertThat(served.errors()).startsWith("Error: KEY is missing\n");
    }

    private static int awaitInterrupt() throws IOException {
        try {
            new CountDownLatch(1).await();
            throw new AssertionError("nobody counts");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(interrupted);
        }
    }
}
