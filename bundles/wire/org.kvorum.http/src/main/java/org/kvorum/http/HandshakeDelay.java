// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.kvorum.frames.Frames;

/**
 * Delays the TLS and HTTP/2 handshakes of gRPC clients until a port is ready. Their balancers use other members
 * meanwhile.
 *
 * <p>Probes, browsers and diagnostics pass: they offer HTTP/1.1 in TLS, and send their request without waiting for the
 * server's settings, or they send {@link Frames#SETTING_EARLY}. Thread-safe.
 */
final class HandshakeDelay {
    private static final int TLS_HANDSHAKE = 0x16;
    private static final String PREFACE = new String(Frames.PREFACE, StandardCharsets.ISO_8859_1);

    /** More than a client sends before it waits for the server. */
    private static final int BYTES_MAX = 8 * 1024;

    private final CompletableFuture<Void> ready;
    private final Map<ChannelHandlerContext, Runnable> waiting = new ConcurrentHashMap<>();

    HandshakeDelay(CompletableFuture<Void> ready) {
        this.ready = ready;
        var _ = ready.thenRun(() ->
                waiting.keySet().forEach(ctx -> ctx.executor().execute(() -> release(ctx))));
    }

    /**
     * Delays the handshake whose bytes now arrive at this handler. Event loop only.
     *
     * @param begin runs before they pass
     */
    void installBefore(ChannelHandlerContext next, Runnable begin) {
        if (ready.isDone()) {
            begin.run();
            return;
        }
        var holder = new Holder();
        var ctx = next.pipeline().addBefore(next.name(), null, holder).context(holder);
        waiting.put(ctx, begin);
        if (ready.isDone()) {
            release(ctx);
        }
    }

    private void release(ChannelHandlerContext ctx) {
        var begin = waiting.remove(ctx);
        if (begin != null) {
            begin.run();
            ctx.pipeline().remove(ctx.handler());
        }
    }

    private static boolean passes(ByteBuf in) {
        var text = in.toString(StandardCharsets.ISO_8859_1);
        if (text.charAt(0) == TLS_HANDSHAKE) {
            return text.contains("http/1.") || text.contains(Frames.ALPN_EARLY);
        }
        if (!text.startsWith(PREFACE)) {
            return !PREFACE.startsWith(text);
        }
        for (int at = PREFACE.length();
                at + Frames.HEADER_BYTES + 2 <= text.length();
                at += Frames.HEADER_BYTES + in.getUnsignedMedium(at)) {
            int type = in.getByte(at + 3);
            if (type == Frames.HEADERS
                    || (type == Frames.SETTINGS
                            && in.getUnsignedShort(at + Frames.HEADER_BYTES) == Frames.SETTING_EARLY)) {
                return true;
            }
        }
        return false;
    }

    /** Keeps the input until it is removed. */
    private final class Holder extends ByteToMessageDecoder {
        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            if (in.readableBytes() > BYTES_MAX || passes(in.slice())) {
                release(ctx);
            }
        }

        @Override
        protected void handlerRemoved0(ChannelHandlerContext ctx) {
            waiting.remove(ctx);
        }
    }
}
