// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.wire.FramesTarget.CALL;
import static org.kvorum.itests.wire.FramesTarget.CONTINUATION;
import static org.kvorum.itests.wire.FramesTarget.DATA;
import static org.kvorum.itests.wire.FramesTarget.END_HEADERS;
import static org.kvorum.itests.wire.FramesTarget.HEADERS;
import static org.kvorum.itests.wire.FramesTarget.PING;
import static org.kvorum.itests.wire.FramesTarget.RESET;
import static org.kvorum.itests.wire.FramesTarget.SETTINGS;
import static org.kvorum.itests.wire.FramesTarget.WINDOW_UPDATE;
import static org.kvorum.itests.wire.FramesTarget.hex;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.kvorum.http.call.GrpcLimits;
import org.kvorum.itests.wire.FramesTarget.Echo;

/**
 * Inputs in which the client chooses two factors. Each method that is not private sends one whose length is
 * proportional to {@code n}, and expects to be served.
 */
final class Floods {
    private Floods() {}

    private static void send(Connection to, int type, int flags, int stream, String content) {
        to.send(FramesTarget.frame(type, flags, stream, HexFormat.of().parseHex(content)));
    }

    private static void sendBlock(Connection to, String block) {
        for (int at = 0; at < block.length(); at += 32_768) {
            int end = Math.min(block.length(), at + 32_768);
            send(
                    to,
                    at == 0 ? HEADERS : CONTINUATION,
                    end == block.length() ? END_HEADERS : 0,
                    1,
                    block.substring(at, end));
        }
    }

    private static String number(int value) {
        return HexFormat.of().toHexDigits(value);
    }

    /** Opens calls that have a response of 200 bytes each to send. */
    private static void answers(Connection to, int n) {
        for (int i = 0; i < n; i++) {
            send(to, HEADERS, END_HEADERS, 2 * i + 1, CALL);
            send(to, DATA, 0, 2 * i + 1, "00" + number(200) + "00".repeat(200));
        }
    }

    private static void http2(Consumer<Connection> client) {
        served(
                FramesTarget.connect(
                        Echo::new, new GrpcLimits(1 << 20, 0, Duration.ZERO, Duration.ZERO, Duration.ZERO)),
                client);
    }

    private static void served(Connection connection, Consumer<Connection> client) {
        try (connection) {
            client.accept(connection);
            assertThat(connection.channel.isOpen()).as("the connection is open").isTrue();
        }
    }

    static void oneCookieOfTheTableAgainAndAgain(int n) {
        http2(to -> sendBlock(to, CALL + "6020" + hex("c".repeat(32)) + "be".repeat(2 * n)));
    }

    static void manyNamesOfHeaders(int n) {
        http2(to -> sendBlock(
                to,
                "828684"
                        + IntStream.range(0, n)
                                .mapToObj(i -> "0008" + hex(number(i)) + "00")
                                .collect(Collectors.joining())));
    }

    static void continuationsOfOneByte(int n) {
        http2(to -> {
            send(to, HEADERS, 0, 1, CALL);
            IntStream.rangeClosed(1, n).forEach(i -> send(to, CONTINUATION, i == n ? END_HEADERS : 0, 1, "90"));
        });
    }

    static void streamsWhoseIdsCollide(int n) {
        http2(to -> IntStream.range(0, n).forEach(i -> send(to, HEADERS, END_HEADERS, (i << 16) + 1, CALL)));
    }

    static void resetsAndPingsBesideOpenStreams(int n) {
        http2(to -> {
            answers(to, n);
            for (int i = n; i < 2 * n; i++) {
                send(to, HEADERS, END_HEADERS, 2 * i + 1, CALL);
                send(to, RESET, 0, 2 * i + 1, number(8));
                send(to, PING, 0, 0, "00".repeat(8));
            }
        });
    }

    static void settingsThatChangeTheWindowsOfAllStreams(int n) {
        http2(to -> {
            send(to, SETTINGS, 0, 0, "0004" + number(0));
            answers(to, n);
            for (int i = 0; i < n; i++) {
                send(to, SETTINGS, 0, 0, "0004" + number(i % 2 * 1000));
                send(to, WINDOW_UPDATE, 0, 0, number(1));
            }
        });
    }

    static void aWindowOfOneByteForAllWaitingStreams(int n) {
        http2(to -> {
            answers(to, n);
            IntStream.range(0, 4 * n).forEach(i -> send(to, WINDOW_UPDATE, 0, 0, number(1)));
        });
    }

    static void deadlinesOneAfterTheOther(int n) {
        http2(to -> {
            for (int i = 1; i <= n; i++) {
                send(
                        to,
                        HEADERS,
                        END_HEADERS,
                        2 * i - 1,
                        CALL + "000c" + hex("grpc-timeout") + "06" + hex((10_000 + i) + "m"));
            }
            to.pass(10_000);
            IntStream.range(0, n).forEach(i -> to.pass(1));
        });
    }

    static void smallMessagesBehindManyThatWait(int n) {
        http2(to -> {
            var message = "00" + number(11) + "00".repeat(11);
            send(to, SETTINGS, 0, 0, "0004" + number(0));
            send(to, WINDOW_UPDATE, 0, 0, number(1 << 20));
            send(to, HEADERS, END_HEADERS, 1, CALL);
            // A long message in two frames makes the server widen its windows.
            send(to, DATA, 0, 1, "00" + number(10_001) + "00".repeat(10_000));
            send(to, DATA, 0, 1, "00");
            IntStream.range(0, n / 128).forEach(i -> send(to, DATA, 0, 1, message.repeat(1024)));
            for (int i = 0; i < n; i++) {
                send(to, WINDOW_UPDATE, 0, 1, number(16));
                send(to, DATA, 0, 1, message);
            }
        });
    }

    private static void http1(String start, String piece, int pieces, String end) {
        served(WebSocketTarget.connect(), to -> {
            to.send(Unpooled.wrappedBuffer(WebSocketTarget.bytes(start)));
            IntStream.range(0, pieces).forEach(i -> to.send(Unpooled.wrappedBuffer(WebSocketTarget.bytes(piece))));
            to.send(Unpooled.wrappedBuffer(WebSocketTarget.bytes(end)));
            assertThat(to.received.toString(StandardCharsets.ISO_8859_1)).matches("(?s)HTTP/1.1 (200|101) .*");
        });
    }

    static void aHeaderThatIsFoldedManyTimes(int n) {
        http1("GET / HTTP/1.1\r\nHost: a\r\nA: b\r\n", " c\r\n".repeat(4 * n), 1, "\r\n");
    }

    static void aLongHeaderInManyPieces(int n) {
        http1("GET / HTTP/1.1\r\nHost: a\r\nA: ", "b".repeat(100), n, "\r\n\r\n");
    }

    static void manyHeadersAndManyChunks(int n) {
        http1(
                "POST /s HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n" + "A: b\r\n".repeat(n / 2) + "\r\n",
                "1\r\na\r\n",
                n,
                "0\r\n\r\n");
    }

    static void manyRequestsInOneRead(int n) {
        http1("", "GET / HTTP/1.1\r\nHost: a\r\n\r\n".repeat(n), 1, "");
    }

    static void aFrameOfAWebSocketInManyPieces(int n) {
        var head = new String(
                HexFormat.of().parseHex("81ff" + number(0) + number(100 * n) + number(0)), StandardCharsets.ISO_8859_1);
        http1(WebSocketTarget.UPGRADE + head, "b".repeat(100), n, "");
    }

    static void fragmentsAndPingsOfAWebSocket(int n) {
        http1(WebSocketTarget.UPGRADE + "\1\201\0\0\0\0a", "\0\201\0\0\0\0a\211\200\0\0\0\0", n, "");
    }
}
