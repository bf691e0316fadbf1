// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.kvorum.api.client.StatusCode;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.call.CallEvents;
import org.kvorum.http.call.CallHandler;
import org.kvorum.http.call.CallTransport;
import org.kvorum.http.call.GrpcLimits;
import org.kvorum.http.call.InboundMessage;
import org.kvorum.http.http2.Http2Connection;

/**
 * A connection of HTTP/2 whose calls and pages repeat their requests. After the preface, the input is either the bytes
 * on the wire, or a list of frames with headers of four bytes, between which time may pass. The response must consist
 * of whole frames of a legal size.
 */
final class FramesTarget implements FuzzTarget {
    static final int DATA = 0,
            HEADERS = 1,
            RESET = 3,
            SETTINGS = 4,
            PING = 6,
            GOAWAY = 7,
            WINDOW_UPDATE = 8,
            CONTINUATION = 9;
    static final int END_STREAM = 1, END_HEADERS = 4;

    /** The header block of a call of gRPC. */
    static final String CALL = "838684" + "0f1010" + hex("application/grpc");

    private static final int TIME = 11;
    private static final GrpcLimits LIMITS =
            new GrpcLimits(1 << 16, 0, Duration.ZERO, Duration.ofSeconds(9), Duration.ofSeconds(9));

    static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Returns a connection after the preface and the first settings. */
    static Connection connect(CallHandler calls, GrpcLimits limits) {
        var connection = new Connection(Connection.MEMORY_BYTES);
        var memory = connection.memory;
        connection
                .channel
                .pipeline()
                .addLast(new Http2Connection(
                        calls,
                        EchoPages.with(memory)::open,
                        limits,
                        connection::nanos,
                        null,
                        memory.account(connection.channel)));
        connection.send(Unpooled.copiedBuffer("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", StandardCharsets.US_ASCII));
        connection.send(frame(SETTINGS, 0, 0, new byte[0]));
        return connection;
    }

    static Connection connect() {
        return connect(Echo::new, LIMITS);
    }

    static ByteBuf frame(int type, int flags, int stream, byte[] content) {
        return Unpooled.buffer(9 + content.length)
                .writeMedium(content.length)
                .writeByte(type)
                .writeByte(flags)
                .writeInt(stream)
                .writeBytes(content);
    }

    @Override
    public void run(byte[] input) {
        var in = new FuzzInput(input);
        int kind = in.u8();
        var strict = new GrpcLimits(64, 2, Duration.ofSeconds(5), Duration.ZERO, Duration.ZERO);
        try (var connection = connect(Echo::new, (kind & 2) == 0 ? LIMITS : strict)) {
            if ((kind & 1) != 0) {
                in.inPieces(connection::send);
            }
            var batch = Unpooled.buffer();
            while (in.hasMore()) {
                int type = in.u8() % (TIME + 1);
                if (type != TIME) {
                    batch.writeBytes(frame(type, in.u8(), in.u8(), in.take(in.u8())));
                }
                if (type == TIME || !in.hasMore()) {
                    connection.send(batch);
                    batch = Unpooled.buffer();
                    connection.pass(100L * in.u8());
                }
            }
            var response = connection.received;
            while (response.isReadable()) {
                int length = response.readUnsignedMedium();
                if (response.readByte() != DATA && length > 16_384) {
                    throw new AssertionError("a frame has " + length + " bytes");
                }
                response.skipBytes(5 + length);
            }
        }
    }

    @Override
    public long allowedBytes(byte[] input) {
        // Each message with gzip needs buffers of some kilobytes.
        return (96 << 10) + 2048L * input.length;
    }

    @Override
    public List<byte[]> seeds() {
        var timeout = "000c" + hex("grpc-timeout") + "02" + hex("1S");
        return Stream.of(
                        step(HEADERS, END_HEADERS, CALL + timeout) + step(DATA, 0, "000000000161") + "0b20",
                        step(SETTINGS, 0, "000400000002") + step(HEADERS, 0, CALL)
                                + step(CONTINUATION, END_HEADERS, timeout) + step(DATA, END_STREAM, "000000000161")
                                + "0b01" + step(WINDOW_UPDATE, 0, "00000002") + "0b20",
                        step(HEADERS, END_HEADERS, "8386840f0d0131")
                                + step(DATA, 0, "61")
                                + step(HEADERS, 5, "0001610162"),
                        step(HEADERS, END_HEADERS, "838604022f73")
                                + step(DATA, 8, "016100")
                                + step(RESET, 0, "00000008"),
                        step(HEADERS, 5, "8286040a" + hex("/a/../%41?")) + step(PING, 0, "00".repeat(8)))
                .map(steps -> HexFormat.of().parseHex("00" + steps))
                .toList();
    }

    private static String step(int type, int flags, String content) {
        int stream = type == SETTINGS || type == PING ? 0 : 1;
        return HexFormat.of().formatHex(FuzzInput.of(new byte[0], type, flags, stream, content.length() / 2)) + content;
    }

    /** Takes one message at a time, and the next one only while the client reads. */
    static class Echo implements CallEvents {
        private final CallTransport call;
        private boolean paused;

        Echo(CallTransport call) {
            this.call = call;
            call.readyBytes(16);
            call.request(1);
        }

        @Override
        public void onMessage(InboundMessage request) {
            var refusal = request.refusal();
            if (refusal != null) {
                call.end(refusal.code(), refusal.text());
                return;
            }
            call.send(request.message(), Bytes.EMPTY);
            paused = !call.isReady();
            if (!paused) {
                call.request(1);
            }
        }

        @Override
        public void onHalfClose() {
            call.end(StatusCode.OK, "");
        }

        @Override
        public void onCancel() {}

        @Override
        public void onComplete() {}

        @Override
        public void onReady() {
            if (paused) {
                paused = false;
                call.request(1);
            }
        }
    }
}
