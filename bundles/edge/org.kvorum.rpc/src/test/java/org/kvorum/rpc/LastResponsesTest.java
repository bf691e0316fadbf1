// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.itests.support.Await;

/** Answers at the end of a connection, which must arrive completely. */
final class LastResponsesTest {
    private static final int ANSWER_BYTES = 400_000;
    private static final int PIECE_BYTES = 64 * 1024;
    private static final byte[] WINDOW_UPDATE = {0, 0, 4, 8, 0, 0, 0, 0, 0, 0, 0, 1, 0};

    /** How long a server that stops waits for its connections. */
    private static final Duration GRACE_PERIOD = Duration.ofMillis(500);

    /** Each window update that arrives at a closed socket would make the system discard the rest of the response. */
    @Test
    void anAnswerArrivesWhileTheServerStops() {
        Await.await("a complete answer within the grace period", LastResponsesTest::answerOverGrpc);
    }

    private static boolean answerOverGrpc() throws Exception {
        var fixture = new EdgeFixture();
        var answered = new CompletableFuture<UnaryReply>();
        fixture.mounts.mount(service("x.Y", "Z", answered));
        try (var socket = new Socket()) {
            socket.setReceiveBufferSize(PIECE_BYTES);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), fixture.port));
            socket.setSoTimeout(60_000);
            var out = socket.getOutputStream();
            out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            // the settings with a window of 16 MiB, and the same window for the connection
            out.write(new byte[] {0, 0, 6, 4, 0, 0, 0, 0, 0, 0, 4, 1, 0, 0, 0});
            out.write(new byte[] {0, 0, 4, 8, 0, 0, 0, 0, 0, 1, 0, 0, 0});
            out.write(call());
            answered.get(60, TimeUnit.SECONDS).send(Bytes.wrap(new byte[ANSWER_BYTES]));
            assertThat(socket.getInputStream().read()).isZero();

            return checkWhileStopping(fixture, () -> {
                var received = new ByteArrayOutputStream();
                var in = socket.getInputStream();
                var piece = new byte[PIECE_BYTES];
                for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
                    received.write(piece, 0, count);
                    if (received.size() < ANSWER_BYTES) {
                        out.write(WINDOW_UPDATE);
                    }
                }
                assertThat(received.size()).isGreaterThan(ANSWER_BYTES);
            });
        }
    }

    /**
     * Stops the server, and runs the check once it refuses connections. Returns false if the check fails after the
     * grace period, which proves nothing on a busy machine.
     */
    private static boolean checkWhileStopping(EdgeFixture fixture, Await.Assertion assertion) throws Exception {
        long begun = System.nanoTime();
        var closed = CompletableFuture.runAsync(fixture::close);
        awaitRefusal(fixture.port);
        boolean passed = true;
        try {
            assertion.check();
        } catch (IOException | RuntimeException | AssertionError e) {
            if (System.nanoTime() - begun < GRACE_PERIOD.toNanos()) {
                throw e;
            }
            passed = false;
        }
        closed.get(60, TimeUnit.SECONDS);
        return passed;
    }

    /** Returns a service with one method, which completes the future with the reply to send. */
    private static RpcService service(String name, String method, CompletableFuture<UnaryReply> called) {
        return new RpcService() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public List<RpcMethod> methods() {
                return List.of(new RpcMethod.Unary(
                        method, MethodAccess.EVERYBODY, (context, request, reply) -> called.complete(reply)));
            }
        };
    }

    /** Returns the headers and the empty message of a call. */
    private static byte[] call() throws IOException {
        var path = "/x.Y/Z".getBytes(StandardCharsets.US_ASCII);
        var type = "application/grpc".getBytes(StandardCharsets.US_ASCII);
        var frames = new ByteArrayOutputStream();
        frames.write(new byte[] {0, 0, (byte) (6 + path.length + type.length), 1, 4, 0, 0, 0, 1});
        frames.write(new byte[] {(byte) 0x83, 0x04, (byte) path.length});
        frames.write(path);
        frames.write(new byte[] {0x0f, 0x10, (byte) type.length});
        frames.write(type);
        frames.write(new byte[] {0, 0, 5, 0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0});
        return frames.toByteArray();
    }

    static void awaitRefusal(int port) {
        Await.every(1).until(() -> {
            try (var probe = new Socket(InetAddress.getLoopbackAddress(), port)) {
                assertThat(probe.isConnected()).isTrue();
                return false;
            } catch (IOException refused) {
                return true;
            }
        });
    }

    @Test
    void anAnswerOverHttpArrivesWhileTheServerStops() {
        Await.await("a complete answer within the grace period", LastResponsesTest::answerOverHttp);
    }

    private static boolean answerOverHttp() throws Exception {
        var fixture = new EdgeFixture();
        var waiting = new CompletableFuture<UnaryReply>();
        fixture.mounts.mount(service("etcdserverpb.KV", "Range", waiting));
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), fixture.port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write("POST /v3/kv/range HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\n{}"
                            .getBytes(StandardCharsets.US_ASCII));
            var reply = waiting.get(60, TimeUnit.SECONDS);

            return checkWhileStopping(fixture, () -> {
                reply.send(Bytes.EMPTY);

                assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                        .startsWith("HTTP/1.1 200 OK")
                        .endsWith("{}");
            });
        }
    }

    /** This is what {@code printf 'GET /metrics HTTP/1.0\r\n\r\n' | nc -N} does. */
    @Test
    void aPageArrivesAfterTheClientHasEndedItsOutput() throws Exception {
        try (var fixture = new EdgeFixture()) {
            for (var page : List.of("/metrics", "/health", "/version")) {
                try (var socket = new Socket(InetAddress.getLoopbackAddress(), fixture.port)) {
                    socket.setSoTimeout(60_000);
                    socket.getOutputStream()
                            .write(("GET " + page + " HTTP/1.1\r\nHost: x\r\n\r\n")
                                    .getBytes(StandardCharsets.US_ASCII));
                    socket.shutdownOutput();

                    assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                            .as(page)
                            .startsWith("HTTP/1.1 200 OK");
                }
            }
        }
    }
}
