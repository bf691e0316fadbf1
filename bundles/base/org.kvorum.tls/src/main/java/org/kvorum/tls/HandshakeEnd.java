// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the end of a handshake. Reports a failure, and hides it from the handlers behind. */
final class HandshakeEnd extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(HandshakeEnd.class);
    private static final long SECONDS_MAX = 10;

    private final String endpoint;
    private final Predicate<Throwable> isDefect;
    private String serverName = "";
    private boolean over;
    private boolean inputEnded;

    /** The tasks of the engine that have not finished. */
    private int tasks;

    HandshakeEnd(String endpoint, Predicate<Throwable> isDefect) {
        this.isDefect = isDefect;
        this.endpoint = endpoint;
    }

    /** Closes the connection if its handshake takes too long. */
    void limit(Channel channel) {
        var limit = channel.eventLoop()
                .schedule(
                        () -> {
                            if (!over) {
                                failed(channel, "the handshake took longer than " + SECONDS_MAX + " seconds");
                                var _ = channel.close();
                            }
                        },
                        SECONDS_MAX,
                        TimeUnit.SECONDS);
        channel.closeFuture().addListener(closed -> limit.cancel(false));
    }

    /**
     * Keeps the channel open while a task of the engine runs, even if the client has left. Otherwise the reason for a
     * rejection would arrive when the handlers are gone. Returns the executor for these tasks.
     */
    Executor awaiting(Channel channel, Executor workers) {
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        return task -> {
            var _ = CompletableFuture.runAsync(task, workers)
                    .whenCompleteAsync(
                            (_, failure) -> {
                                if (failure != null) {
                                    failed(channel, failure);
                                }
                                tasks--;
                                closeIfEnded(channel);
                            },
                            channel.eventLoop());
            tasks++;
        };
    }

    private void closeIfEnded(Channel channel) {
        if (inputEnded && tasks == 0) {
            var _ = channel.close();
        }
    }

    /** Sets the name that the client has requested (SNI), for the log. */
    void setServerName(String name) {
        serverName = name;
    }

    /** Cancels the timeout: the client does not use TLS. */
    void over() {
        over = true;
    }

    /** Reports a failure. A bug of the code gets its stack trace, and ends the connection. */
    void failed(Channel channel, Throwable failure) {
        report(channel, failure);
        if (isDefect.test(failure)) {
            LOG.error("TLS handshake failed with an internal server error", failure);
            var _ = channel.close();
        }
    }

    void failed(Channel channel, String error) {
        report(channel, error, null);
    }

    private void report(Channel channel, Throwable failure) {
        var rejection = CertificateRejectedException.in(failure);
        report(channel, HandshakeErrors.text(failure), rejection == null ? null : rejection.names());
    }

    private void report(Channel channel, String error, @Nullable AlternativeNames names) {
        if (over) {
            return;
        }
        over = true;
        // As in etcd, a probe that only opens a connection causes no warning.
        var line = (error.equals("EOF") ? LOG.atDebug() : LOG.atWarn())
                .addKeyValue("remote-addr", HandshakeErrors.address(channel.remoteAddress()))
                .addKeyValue("server-name", serverName);
        if (names != null) {
            line = line.addKeyValue("ip-addresses", names.addressStrings()).addKeyValue("dns-names", names.hosts());
        }
        line.addKeyValue("error", error).log("rejected connection on " + endpoint + " endpoint");
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                over = true;
                ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
                ctx.fireUserEventTriggered(event);
                ctx.pipeline().remove(this);
            } else {
                report(ctx.channel(), handshake.cause());
            }
        } else if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            closeIfEnded(ctx.channel());
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    /** The handler for TLS closes the connection itself. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        failed(ctx.channel(), cause);
    }
}
