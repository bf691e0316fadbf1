// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.concurrent.Failover;
import org.kvorum.concurrent.Futures;
import org.kvorum.sockets.Sockets;
import org.kvorum.text.MemberUrl;

/**
 * The single event loop of all connections of a transport, so that the transport needs no locks. It never blocks: other
 * threads resolve names and access files.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the connection, and the close is handled
public final class PeerLoop implements AutoCloseable {
    private static final long STOP_MILLIS = 1_000;
    private static final int LOW_WATER_BYTES = 128 << 10;
    private static final int HIGH_WATER_BYTES = 512 << 10;
    private static final int RECEIVE_BYTES_MIN = 4 << 10;
    private static final int RECEIVE_BYTES_MAX = 64 << 10;

    private final EventLoopGroup group;
    private final EventLoop loop;
    private final Sockets sockets;
    private final OffLoopResolver resolver;
    private final PeerSecurity security;

    private PeerLoop(Sockets sockets, PeerSecurity security) {
        this.sockets = sockets;
        this.security = security;
        this.group =
                new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("kvorum-peers", true), sockets.handlers());
        this.loop = group.next();
        this.resolver = new OffLoopResolver();
    }

    /**
     * Starts the loop.
     *
     * @param security TLS for the URLs that need it; closed with the loop
     */
    public static PeerLoop start(PeerSecurity security) {
        return new PeerLoop(Sockets.fastest(), security);
    }

    /** Returns the loop. */
    public EventLoop executor() {
        return loop;
    }

    /** Returns a loop for other code on the same thread. */
    public org.kvorum.concurrent.EventLoop share(Consumer<Throwable> failure) {
        return new SharedLoop(loop, failure);
    }

    /** Runs a task on the loop, immediately if this is called on the loop. Does nothing after the loop has ended. */
    public void run(Runnable task) {
        // If the loop has ended, the transport is closed and the task no longer matters.
        run(task, () -> {});
    }

    /**
     * Runs a task like {@link #run(Runnable)}. After the loop has ended, runs {@code otherwise} on the caller's thread
     * instead.
     */
    public void run(Runnable task, Runnable otherwise) {
        if (loop.inEventLoop()) {
            task.run();
            return;
        }
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            assert loop.isShuttingDown() : e;
            otherwise.run();
        }
    }

    /**
     * Listens on a URL.
     *
     * @param acceptor receives each new connection first, and may close it
     * @param child initializes the pipeline of each connection
     */
    public ChannelFuture bind(MemberUrl url, ChannelHandler acceptor, ChannelHandler child) {
        var bootstrap = new ServerBootstrap()
                .group(group)
                .option(ChannelOption.SO_BACKLOG, 1024)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark())
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, receiveBuffers())
                .handler(acceptor)
                .childHandler(url.secure() ? behind(security::newServerHandler, child) : child);
        if (url.unix()) {
            return bootstrap.channelFactory(sockets.unixServer()).bind(sockets.unixAddress(url.host()));
        }
        return bootstrap
                .channelFactory(security.sharesPorts() ? sockets.sharingServer() : sockets.server())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .bind(new InetSocketAddress(url.host(), url.port()));
    }

    /**
     * Connects to the first address of a peer that accepts. The listeners of the result run on the loop.
     *
     * @param timeout for each address
     */
    public Future<Channel> connect(MemberUrl url, Duration timeout, ChannelHandler initializer) {
        var bootstrap = new Bootstrap()
                .group(loop)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark())
                .option(ChannelOption.RECVBUF_ALLOCATOR, receiveBuffers())
                .handler(url.secure() ? behind(() -> security.newClientHandler(url), initializer) : initializer);
        Promise<Channel> result = loop.newPromise();
        if (url.unix()) {
            bootstrap.channelFactory(sockets.unixClient());
            connect(bootstrap, List.of(sockets.unixAddress(url.host())), result);
            return result;
        }
        var local = security.localAddress();
        bootstrap
                .channelFactory(sockets.client())
                .localAddress(local == null ? null : new InetSocketAddress(local, 0))
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true);
        // A loop that has ended rejects the result.
        resolver.lookUp(url.host())
                .whenCompleteAsync(
                        (found, failure) -> {
                            if (failure == null) {
                                connect(bootstrap, targets(found, url.port(), local), result);
                            } else {
                                result.setFailure(failure);
                            }
                        },
                        loop);
        return result;
    }

    /** A socket with a local address reaches only its own address family. */
    private static List<InetSocketAddress> targets(List<InetAddress> found, int port, @Nullable InetAddress local) {
        var usable = found.stream()
                .filter(address -> local == null || address instanceof Inet4Address == local instanceof Inet4Address)
                .toList();
        return (usable.isEmpty() ? found : usable)
                .stream().map(address -> new InetSocketAddress(address, port)).toList();
    }

    private static void connect(Bootstrap bootstrap, List<? extends SocketAddress> addresses, Promise<Channel> result) {
        Failover.first(addresses, address -> {
                    var attempt = new CompletableFuture<Channel>();
                    var connecting = bootstrap.connect(address);
                    connecting.addListener(done -> Futures.complete(attempt, connecting.channel(), done.cause()));
                    return attempt;
                })
                .whenComplete((channel, failure) -> {
                    if (failure == null) {
                        result.setSuccess(channel);
                    } else {
                        result.setFailure(Futures.unwrap(failure));
                    }
                });
    }

    /** Returns the failure of an attempt to connect that has taken too long. */
    IOException connectTimeout(MemberUrl url) {
        return resolver.isResolving(url.host())
                ? new IOException("dial tcp: lookup " + url.host() + ": i/o timeout")
                : new ConnectTimeoutException("connection timed out: " + url.text());
    }

    /** Stops the loop and closes all its connections; returns when it has stopped. */
    @Override
    public void close() {
        resolver.close();
        security.close();
        group.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS).awaitUninterruptibly(2 * STOP_MILLIS);
    }

    private static ChannelHandler behind(Callable<ChannelHandler> tls, ChannelHandler initializer) {
        return new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) throws Exception {
                channel.pipeline().addLast(tls.call(), initializer);
            }
        };
    }

    /** By default, the buffers shrink during short messages, and the next longer one needs several reads. */
    private static RecvByteBufAllocator receiveBuffers() {
        return new AdaptiveRecvByteBufAllocator(RECEIVE_BYTES_MIN, RECEIVE_BYTES_MIN, RECEIVE_BYTES_MAX);
    }

    private static WriteBufferWaterMark waterMark() {
        return new WriteBufferWaterMark(LOW_WATER_BYTES, HIGH_WATER_BYTES);
    }
}
