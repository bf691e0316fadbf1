// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Sends state messages to a service manager such as systemd: datagrams to a Unix socket, which the JDK does not
 * support.
 */
final class NotifySocket {
    /**
     * A long timeout: systemd kills a service that does not report its start, and loading Netty takes long on a busy
     * machine.
     */
    private static final long TIMEOUT_MILLIS = 10_000;

    private NotifySocket() {}

    /**
     * Sends a message and waits until the socket has accepted it.
     *
     * @param path the value of {@code NOTIFY_SOCKET}; a leading @ means an abstract socket without a file
     * @throws IOException if the socket does not exist or does not accept the message within 10 seconds
     */
    static void send(String path, String text) throws IOException {
        if (!Epoll.isAvailable()) {
            throw new IOException("no native transport", Epoll.unavailabilityCause());
        }
        var address = new DomainSocketAddress(path.startsWith("@") ? "\0" + path.substring(1) : path);
        var group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try {
            var connected = new Bootstrap()
                    .group(group)
                    .channel(EpollDomainDatagramChannel.class)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(address);
            done(connected);
            done(connected.channel().writeAndFlush(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8)));
            done(connected.channel().close());
        } finally {
            var _ = group.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
        }
    }

    private static void done(ChannelFuture future) throws IOException {
        boolean inTime = future.awaitUninterruptibly(TIMEOUT_MILLIS);
        if (!future.isSuccess()) {
            throw new IOException(inTime ? null : "timed out", future.cause());
        }
    }
}
