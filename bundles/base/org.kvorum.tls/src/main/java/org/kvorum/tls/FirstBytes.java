// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;

/**
 * Waits for the first bytes of a client, and then gets a handler for its handshake. So a connection without data needs
 * hardly any memory or time.
 */
final class FirstBytes extends ByteToMessageDecoder {
    /** The first byte of each handshake. */
    private static final int HANDSHAKE = 22;

    /** The response of Go's server to plain HTTP on a TLS port. */
    private static final String HTTP_RESPONSE =
            "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n";

    private final ServerTls tls;
    private final HandshakeEnd end;
    private final boolean plainToo;
    private boolean begun;

    /** Creates the handler for one connection, which may also continue without TLS if {@code plainToo} is set. */
    FirstBytes(ServerTls tls, boolean plainToo, Predicate<Throwable> isDefect) {
        this.tls = tls;
        this.plainToo = plainToo;
        this.end = new HandshakeEnd(tls.endpoint(), isDefect);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        end.limit(ctx.channel());
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (begun) {
            return;
        }
        begun = true;
        boolean plain = in.getUnsignedByte(in.readerIndex()) != HANDSHAKE;
        if (plain && plainToo) {
            end.over();
            ctx.pipeline().remove(this);
            return;
        }
        if (plain) {
            end.failed(ctx.channel(), HandshakeErrors.PLAIN);
            refuse(ctx, in);
            return;
        }
        try {
            var _ = tls.next()
                    .whenComplete((loaded, failure) -> ctx.executor().execute(() -> {
                        if (failure != null) {
                            end.failed(ctx.channel(), failure);
                            close(ctx);
                        } else if (!ctx.isRemoved()) {
                            begin(ctx, loaded);
                        }
                    }));
        } catch (RejectedExecutionException e) {
            // The server has been closed.
            close(ctx);
        }
    }

    private void begin(ChannelHandlerContext ctx, ReloadableContext loaded) {
        var remote = ctx.channel().remoteAddress() instanceof InetSocketAddress inet && inet.getAddress() != null
                ? inet.getAddress().getHostAddress()
                : "";
        var hello = ClientHello.of(internalBuffer());
        end.setServerName(hello.serverName());
        var boringSsl = loaded.alternative();
        var context =
                boringSsl != null && tls.choice().suitsClient(remote, hello.protocols()) ? boringSsl : loaded.context();
        var handler = context.newHandler(ctx.alloc(), remote, -1, end.awaiting(ctx.channel(), tls.workers()));
        if (boringSsl != null) {
            tls.choice().observe(remote, handler, ctx.channel());
        }
        tls.connections().add(ctx.channel(), handler, loaded);

        // The limit for the whole time is already running.
        handler.setHandshakeTimeoutMillis(0);
        ctx.pipeline().addAfter(ctx.name(), null, TlsFailures.INSTANCE);
        ctx.pipeline().addAfter(ctx.name(), null, end);
        ctx.pipeline().addAfter(ctx.name(), null, handler);
        ctx.pipeline().remove(this);
    }

    /**
     * Responds to a request without TLS. HTTP/2 has no response that clients would show, so that connection is closed.
     */
    private static void refuse(ChannelHandlerContext ctx, ByteBuf in) {
        boolean http2 = in.readableBytes() >= 3
                && in.toString(in.readerIndex(), 3, StandardCharsets.US_ASCII).equals("PRI");
        in.skipBytes(in.readableBytes());
        if (http2) {
            close(ctx);
        } else {
            var _ = ctx.writeAndFlush(Unpooled.copiedBuffer(HTTP_RESPONSE, StandardCharsets.US_ASCII))
                    .addListener(ChannelFutureListener.CLOSE);
        }
    }

    private static void close(ChannelHandlerContext ctx) {
        var _ = ctx.close();
    }
}
