// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.net.SocketAddress;

final class EpollSockets implements Sockets {
    static boolean available() {
        return Epoll.isAvailable();
    }

    @Override
    public IoHandlerFactory handlers() {
        return EpollIoHandler.newFactory();
    }

    @Override
    public ChannelFactory<? extends ServerChannel> server() {
        return EpollServerSocketChannel::new;
    }

    @Override
    public ChannelFactory<? extends ServerChannel> sharingServer() {
        return () -> {
            var channel = new EpollServerSocketChannel();
            channel.config().setReusePort(true);
            return channel;
        };
    }

    @Override
    public ChannelFactory<? extends Channel> client() {
        return EpollSocketChannel::new;
    }

    @Override
    public ChannelFactory<? extends ServerChannel> unixServer() {
        return EpollServerDomainSocketChannel::new;
    }

    @Override
    public ChannelFactory<? extends Channel> unixClient() {
        return EpollDomainSocketChannel::new;
    }

    @Override
    public SocketAddress unixAddress(String path) {
        return new DomainSocketAddress(path);
    }

    @Override
    public long millisSinceSent(Channel connection) {
        if (connection instanceof EpollSocketChannel tcp && tcp.isActive()) {
            var info = tcp.tcpInfo();
            // A retransmission counts as sent, but shows no progress.
            return info.retransmits() == 0 ? info.lastDataSent() : Long.MAX_VALUE;
        }
        return Long.MAX_VALUE;
    }
}
