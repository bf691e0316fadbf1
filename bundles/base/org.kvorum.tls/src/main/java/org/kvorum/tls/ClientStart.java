// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Keeps what is written until the connection is open, and the files have been checked on another thread. */
final class ClientStart extends ChannelDuplexHandler {
    /** Below the limit of our server, so that a slow peer causes a timeout and not a closed connection. */
    private static final long HANDSHAKE_MILLIS = 9_000;

    private final ClientTls tls;
    private final String host;
    private final int port;
    private @Nullable PendingWriteQueue written;
    private @Nullable ReloadableContext loaded;

    ClientStart(ClientTls tls, String host, int port) {
        this.tls = tls;
        this.host = host;
        this.port = port;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        written = new PendingWriteQueue(ctx);
        try {
            var _ = tls.next()
                    .whenComplete((made, failure) -> ctx.executor().execute(() -> {
                        if (failure != null) {
                            ctx.fireExceptionCaught(failure);
                        } else if (!ctx.isRemoved()) {
                            loaded = made;
                            begin(ctx);
                        }
                    }));
        } catch (RejectedExecutionException e) {
            var _ = ctx.close();
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        begin(ctx);
        ctx.fireChannelActive();
    }

    private void begin(ChannelHandlerContext ctx) {
        if (loaded == null || !ctx.channel().isActive()) {
            return;
        }
        var address = host + ":" + port;
        var boringSsl = loaded.alternative();
        var context = boringSsl != null && tls.choice().suitsServer(address) ? boringSsl : loaded.context();
        var handler =
                context.newHandler(ctx.alloc(), host, SessionResumption.peerPort(tls.verifies(), port), tls.workers());
        if (boringSsl != null) {
            tls.choice().observe(address, handler, ctx.channel());
        }
        tls.connections().add(ctx.channel(), handler, loaded);
        handler.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS);
        // The new handler must come first, because it encrypts the data that this one has kept.
        ctx.pipeline().addBefore(ctx.name(), null, handler);
        ctx.pipeline().addBefore(ctx.name(), null, TlsFailures.INSTANCE);
        if (written != null) {
            var _ = written.removeAndWriteAll();
        }
        ctx.flush();
        ctx.pipeline().remove(this);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (written == null) {
            var _ = ctx.write(message, promise);
        } else {
            written.add(message, promise);
        }
    }

    /** Does nothing: the kept data is flushed when the handshake begins. */
    @Override
    public void flush(ChannelHandlerContext ctx) {}

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (written != null) {
            written.removeAndFailAll(new ClosedChannelException());
        }
    }
}
