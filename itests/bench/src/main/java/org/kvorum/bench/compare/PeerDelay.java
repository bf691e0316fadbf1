// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Delays the traffic between the members that this process starts. A member listens on another loopback address, and a
 * relay takes its advertised one until the process exits. Needs Linux. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the connection
public final class PeerDelay {

    private static final String ADVERTISED = "127.0.0.1";
    private static final String ACTUAL = "127.0.0.2";

    /** The most bytes on their way in one direction of a connection, like a TCP window. */
    private static final int WINDOW_BYTES = 4 << 20;

    private static volatile @Nullable PeerDelay current;

    private final long oneWayNanos;
    private final Set<Integer> ports = ConcurrentHashMap.newKeySet();
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("peer-delay", true), EpollIoHandler.newFactory());

    private PeerDelay(Duration roundTrip) {
        oneWayNanos = roundTrip.toNanos() / 2;
    }

    /** Sets the round-trip time for members that start later; zero for direct connections. */
    public static void use(Duration roundTrip) {
        current = roundTrip.isZero() ? null : new PeerDelay(roundTrip);
    }

    /** Starts the relay of a member if it needs one, and returns the URL on which the member must listen. */
    static String behindRelay(Seat seat) {
        PeerDelay delay = current;
        if (delay == null) {
            return seat.peerUrl();
        }
        if (delay.ports.add(seat.peerPort())) {
            delay.listen(seat.peerPort());
        }
        return seat.peerUrl().replace(ADVERTISED, ACTUAL);
    }

    private void listen(int port) {
        new ServerBootstrap()
                .group(loop)
                .channel(EpollServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel accepted) {
                        connect(accepted, port);
                    }
                })
                .bind(ADVERTISED, port)
                .syncUninterruptibly();
    }

    private void connect(Channel accepted, int port) {
        var dialed = new Bootstrap()
                .group(loop)
                .channel(EpollSocketChannel.class)
                .handler(new Direction(accepted))
                .connect(ACTUAL, port);
        accepted.pipeline().addLast(new Direction(dialed.channel()));
        dialed.addListener(done -> {
            if (done.isSuccess()) {
                // The TCP handshake takes a round trip.
                later(() -> later(() -> accepted.config().setAutoRead(true)));
            } else {
                accepted.close();
            }
        });
    }

    private void later(Runnable task) {
        loop.schedule(task, oneWayNanos, TimeUnit.NANOSECONDS);
    }

    private final class Direction extends ChannelInboundHandlerAdapter {
        private final Channel to;
        private int pendingBytes;

        Direction(Channel to) {
            this.to = to;
        }

        @Override
        public void channelRead(ChannelHandlerContext from, Object message) {
            int bytes = ((ByteBuf) message).readableBytes();
            count(from, bytes);
            later(() -> to.writeAndFlush(message).addListener(done -> count(from, -bytes)));
        }

        private void count(ChannelHandlerContext from, int bytes) {
            pendingBytes += bytes;
            from.channel().config().setAutoRead(pendingBytes < WINDOW_BYTES);
        }

        @Override
        public void channelInactive(ChannelHandlerContext from) {
            later(() -> to.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(done -> to.close()));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext from, Throwable reset) {
            from.close();
        }
    }
}
