// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.gateway;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.NettyRuntime;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Iterator;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.kvorum.sockets.AcceptFailures;
import org.kvorum.sockets.Sockets;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.text.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts TCP connections and forwards each one to an endpoint, without looking at the bytes. */
final class TcpGateway implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TcpGateway.class);
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

    private final EndpointSelector targets;
    private final Sockets sockets = Sockets.fastest();
    private final EventLoopGroup loops;
    /** Runs DNS lookups, which block. */
    private final ExecutorService lookups =
            Executors.newCachedThreadPool(new DefaultThreadFactory("gateway-lookup", true));

    private final Channel listening;

    /**
     * Starts to listen.
     *
     * @throws IOException if the address is not available
     */
    TcpGateway(InetSocketAddress address, EndpointSelector targets) throws IOException {
        this.targets = targets;
        this.loops = new MultiThreadIoEventLoopGroup(
                NettyRuntime.availableProcessors(), new DefaultThreadFactory("gateway", true), sockets.handlers());
        var bound = new ServerBootstrap()
                .group(loops)
                .channelFactory(sockets.server())
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new Entrance())
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new IOException("cannot listen on " + address + ": " + ErrorText.of(bound.cause()), bound.cause());
        }
        bound.channel().pipeline().addLast(new AcceptFailures());
        this.listening = bound.channel();
    }

    /** Returns the address where clients are served. */
    InetSocketAddress address() {
        return (InetSocketAddress) listening.localAddress();
    }

    /** Waits until the gateway is closed. */
    void await() throws InterruptedException {
        listening.closeFuture().await();
    }

    /** Closes all connections. */
    @Override
    public void close() {
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        lookups.shutdownNow();
    }

    /** Receives new connections. */
    @Sharable
    private final class Entrance extends ChannelInboundHandlerAdapter {
        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            connect(ctx.channel(), targets.next().iterator());
        }

        /** The client may also fail before it has an endpoint. */
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            UnexpectedErrors.log("closing a connection after an error", cause);
            var _ = ctx.close();
        }
    }

    /** Connects a client to the first endpoint that is reachable. */
    private void connect(Channel client, Iterator<Target> left) {
        if (!client.isActive()) {
            return;
        }
        if (!left.hasNext()) {
            LOG.atWarn()
                    .addKeyValue("client", client.remoteAddress())
                    .log("no endpoint is reachable; closed a connection");
            var _ = client.close();
            return;
        }
        var target = left.next();
        lookups.execute(() -> {
            var address = new InetSocketAddress(target.host(), target.port());
            client.eventLoop().execute(() -> connect(client, target, address, left));
        });
    }

    private void connect(Channel client, Target target, InetSocketAddress address, Iterator<Target> left) {
        var connected = new Bootstrap()
                .group(client.eventLoop())
                .channelFactory(sockets.client())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.AUTO_READ, false)
                .handler(new Pipe(client))
                .connect(address);
        connected.addListener(done -> {
            if (done.isSuccess()) {
                if (targets.reached(target)) {
                    LOG.atInfo().addKeyValue("address", target).log("activated an endpoint");
                }
                join(client, connected.channel());
                return;
            }
            if (targets.failed(target)) {
                LOG.atWarn()
                        .addKeyValue("address", target)
                        .addKeyValue("error", done.cause())
                        .log("deactivated an endpoint");
            }
            connect(client, left);
        });
    }

    private static void join(Channel client, Channel server) {
        if (!client.isActive()) {
            var _ = server.close();
            return;
        }
        client.pipeline().addLast(new Pipe(server));
        client.config().setAutoRead(true);
        server.config().setAutoRead(true);
    }
}
