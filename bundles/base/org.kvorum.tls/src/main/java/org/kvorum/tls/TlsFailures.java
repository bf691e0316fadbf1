// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Passes failures of TLS on as what they are: failures of the connection, not of the code behind this handler. It also
 * limits how long a close waits for the other side to read.
 */
@Sharable
final class TlsFailures extends ChannelDuplexHandler {
    private static final long CLOSE_SECONDS = 3;

    static final TlsFailures INSTANCE = new TlsFailures();

    private TlsFailures() {}

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.fireExceptionCaught(failureOf(cause));
    }

    /** Takes the place of Netty's timeout, which logs a warning that any client could cause. */
    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        var tls = ctx.pipeline().context(SslHandler.class);
        if (tls != null) {
            ((SslHandler) tls.handler()).setCloseNotifyFlushTimeoutMillis(0);
            Runnable force = () -> {
                var _ = tls.close();
            };
            var limit = ctx.executor().schedule(force, CLOSE_SECONDS, TimeUnit.SECONDS);
            ctx.channel().closeFuture().addListener(closed -> limit.cancel(false));
        }
        var _ = ctx.close(promise);
    }

    /** A task of the handshake can still fail when the connection has ended, and its handlers are removed. */
    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        ctx.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext last, Throwable cause) {
                if (!(failureOf(cause) instanceof IOException)) {
                    last.fireExceptionCaught(cause);
                }
            }
        });
    }

    private static Throwable failureOf(Throwable cause) {
        if (!(cause instanceof DecoderException)) {
            return cause;
        }
        if (cause.getCause() instanceof RejectedExecutionException) {
            return new IOException("TLS was closed during the handshake", cause);
        }
        return cause.getCause() instanceof IOException failure ? failure : cause;
    }
}
