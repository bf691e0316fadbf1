// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.h2;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A connection to one endpoint, which is replaced when it is lost. All methods run on its event loop. */
public final class Link implements Http2Connection.Listener {

    /** It is the precision of the time of a start. */
    private static final long RECONNECT_MILLIS = 5;

    private final Bootstrap bootstrap;
    private final EventLoop loop;
    private final InetSocketAddress address;
    private final ArrayDeque<Consumer<Http2Connection>> waiters = new ArrayDeque<>();
    private @Nullable Http2Connection current;
    private boolean closed;
    private volatile String lastFailure = "";

    /**
     * Creates a link without connecting it.
     *
     * @param prototype the transport and its options; event loop and handler are set here
     */
    Link(Bootstrap prototype, EventLoop loop, InetSocketAddress address) {
        this.loop = loop;
        this.address = address;
        this.bootstrap = prototype.clone(loop);
        bootstrap.handler(new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                SslContext tls = Security.tls();
                if (tls != null) {
                    channel.pipeline()
                            .addLast(tls.newHandler(channel.alloc(), address.getHostString(), address.getPort()));
                }
                String authority = address.getHostString() + ":" + address.getPort();
                channel.pipeline().addLast(new Http2Connection(channel, authority, Link.this));
            }
        });
    }

    public EventLoop loop() {
        return loop;
    }

    /** Returns why the latest attempt or connection ended. Thread-safe. */
    public String lastFailure() {
        return lastFailure;
    }

    /** Returns the connection, if there is one. */
    public @Nullable Http2Connection current() {
        return current;
    }

    /** Runs {@code action} when a connection is open, at once if there is one; never if the link is closed first. */
    public void whenUp(Consumer<Http2Connection> action) {
        assert loop.inEventLoop();
        Http2Connection connection = current;
        if (connection == null) {
            waiters.add(action);
        } else {
            action.accept(connection);
        }
    }

    void connect() {
        assert loop.inEventLoop();
        if (!closed) {
            bootstrap.connect(address).addListener((ChannelFuture attempt) -> {
                Throwable cause = attempt.cause();
                if (cause != null) {
                    lastFailure = String.valueOf(cause.getMessage());
                    reconnectLater();
                }
            });
        }
    }

    void close() {
        assert loop.inEventLoop();
        closed = true;
        waiters.clear();
        Http2Connection connection = current;
        if (connection != null) {
            connection.close();
        }
    }

    @Override
    public void ready(Http2Connection connection) {
        if (closed) {
            connection.close();
            return;
        }
        current = connection;
        while (!waiters.isEmpty() && current == connection) {
            waiters.remove().accept(connection);
        }
    }

    @Override
    public void unusable(Http2Connection connection, String reason) {
        lastFailure = reason;
        if (current == connection || current == null) {
            current = null;
            reconnectLater();
        }
    }

    private void reconnectLater() {
        if (!closed) {
            var unused = loop.schedule(this::connect, RECONNECT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
