// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.frames.FrameOutput;
import org.kvorum.frames.Frames;
import org.kvorum.http.call.CallEvents;
import org.kvorum.http.call.CallHandler;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.http.call.GrpcLimits;
import org.kvorum.http.call.WebExchange;

/** A client of one connection, without a socket. It sends any frames, and records all frames of the server as text. */
final class Client {
    static final GrpcLimits LIMITS =
            new GrpcLimits(1 << 21, 0, Duration.ofSeconds(5), Duration.ofHours(2), Duration.ofSeconds(20));

    final EmbeddedChannel channel = new Socket();
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
    private final ByteBuf received = Unpooled.buffer();
    private long nanos;

    /** The number of content bytes on all streams. */
    int dataBytes;

    /** How many more bytes the socket takes. It takes a buffer only as a whole; the others stay in the channel. */
    long socketBytes = Long.MAX_VALUE;

    private final class Socket extends EmbeddedChannel {
        @Override
        protected void doWrite(ChannelOutboundBuffer backlog) {
            while (backlog.current() instanceof ByteBuf next && next.readableBytes() <= socketBytes) {
                socketBytes -= next.readableBytes();
                handleOutboundMessage(next.retain());
                backlog.remove();
            }
        }
    }

    Client(
            @Nullable CallHandler handler,
            Function<WebExchange, CallEvents> web,
            GrpcLimits limits,
            ConnectionMemory memory) {
        this(handler, web, limits, unused -> memory.account());
    }

    Client(
            @Nullable CallHandler handler,
            Function<WebExchange, CallEvents> web,
            GrpcLimits limits,
            Function<Channel, ConnectionMemory.Account> account) {
        channel.pipeline().addLast(new Http2Connection(handler, web, limits, () -> nanos, "", account.apply(channel)));
        send(Unpooled.wrappedBuffer(Frames.PREFACE));
        frame(Frames.SETTINGS, 0, 0);
        frames();
    }

    void send(ByteBuf bytes) {
        channel.writeInbound(bytes);
        channel.runPendingTasks();
    }

    void frame(int type, int flags, int stream, int... content) {
        var frame = new FrameOutput(64);
        frame.frame(content.length, type, flags, stream);
        for (int octet : content) {
            frame.u8(octet);
        }
        send(Unpooled.copiedBuffer(frame.array(), 0, frame.length()));
    }

    void number(int type, int stream, int value) {
        frame(type, 0, stream, value >>> 24, value >>> 16 & 0xff, value >>> 8 & 0xff, value & 0xff);
    }

    void setting(int id, int value) {
        frame(Frames.SETTINGS, 0, 0, 0, id, value >>> 24, value >>> 16 & 0xff, value >>> 8 & 0xff, value & 0xff);
    }

    /** Begins a call of the method {@code x.Y/Z}. */
    void open(int stream, Map<String, String> more) throws Exception {
        send(head(stream, more));
    }

    ByteBuf head(int stream, Map<String, String> more) throws Exception {
        var headers = new DefaultHttp2Headers().method("POST").path("/x.Y/Z");
        headers.set("content-type", "application/grpc");
        more.forEach(headers::set);
        var block = Unpooled.buffer();
        encoder.encodeHeaders(stream, headers, block);
        var frame = new FrameOutput(16);
        frame.frame(block.readableBytes(), Frames.HEADERS, Frames.END_HEADERS, stream);
        return Unpooled.wrappedBuffer(Unpooled.copiedBuffer(frame.array(), 0, frame.length()), block);
    }

    /** Returns the frames of a message, with the flags in the last one. */
    static ByteBuf message(int stream, byte[] message, int flags) {
        var content = Unpooled.buffer().writeByte(0).writeInt(message.length).writeBytes(message);
        var frames = Unpooled.buffer();
        while (content.isReadable()) {
            int length = Math.min(content.readableBytes(), Frames.DEFAULT_FRAME_BYTES_MAX);
            var header = new FrameOutput(16);
            header.frame(length, Frames.DATA, length == content.readableBytes() ? flags : 0, stream);
            frames.writeBytes(header.array(), 0, header.length()).writeBytes(content, length);
        }
        return frames;
    }

    void pass(Duration time) {
        nanos += time.toNanos();
        channel.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        channel.runPendingTasks();
    }

    /** Returns the frames since the last call, without settings and windows. */
    List<String> frames() {
        for (ByteBuf buffer = channel.readOutbound(); buffer != null; buffer = channel.readOutbound()) {
            received.writeBytes(buffer);
            buffer.release();
        }
        var frames = new ArrayList<String>();
        while (received.isReadable()) {
            int length = received.readUnsignedMedium();
            int type = received.readByte();
            int flags = received.readByte();
            int stream = received.readInt();
            var content = received.readSlice(length);
            var text = text(type, stream, content);
            if (!text.isEmpty()) {
                frames.add(text + (type < 2 && (flags & Frames.END_STREAM) != 0 ? " end" : ""));
            }
        }
        return frames;
    }

    private String text(int type, int stream, ByteBuf content) {
        return switch (type) {
            case Frames.DATA -> {
                dataBytes += content.readableBytes();
                yield stream + " data " + content.readableBytes();
            }
            case Frames.HEADERS -> stream + " " + headers(stream, content);
            case Frames.RST_STREAM -> stream + " reset " + content.readInt();
            case Frames.PING -> "ping " + content.readLong();
            case Frames.GOAWAY ->
                "leave after " + content.readInt() + " for " + content.readInt() + " "
                        + content.toString(StandardCharsets.UTF_8);
            default -> "";
        };
    }

    private String headers(int stream, ByteBuf block) {
        try {
            var headers = decoder.decodeHeaders(stream, block);
            var status = headers.get("grpc-status");
            var message = headers.get("grpc-message");
            return (headers.status() == null ? "" : headers.status())
                    + (status == null ? "" : " status " + status)
                    + (message == null ? "" : " " + message);
        } catch (io.netty.handler.codec.http2.Http2Exception e) {
            throw new AssertionError(e);
        }
    }
}
