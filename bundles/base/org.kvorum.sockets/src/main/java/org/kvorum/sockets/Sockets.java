// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import java.net.SocketAddress;
import org.osgi.annotation.versioning.ProviderType;

/**
 * One of Netty's implementations of sockets. Event loops and channels of different implementations do not work
 * together.
 */
@ProviderType
public interface Sockets {
    /** Returns the sockets of epoll where it is available, else those of NIO. */
    static Sockets fastest() {
        try {
            return EpollSockets.available() ? new EpollSockets() : new NioSockets();
        } catch (LinkageError e) {
            // the bundle with the classes of epoll is not part of every distribution
            return new NioSockets();
        }
    }

    /** Returns what an event loop handles these sockets with. */
    IoHandlerFactory handlers();

    /** Returns the factory of channels that listen for TCP connections. */
    ChannelFactory<? extends ServerChannel> server();

    /** Returns the factory of channels that listen on a port together with other processes ({@code SO_REUSEPORT}). */
    ChannelFactory<? extends ServerChannel> sharingServer();

    /** Returns the factory of channels that open a TCP connection. */
    ChannelFactory<? extends Channel> client();

    /** Returns the factory of channels that listen on a Unix domain socket. */
    ChannelFactory<? extends ServerChannel> unixServer();

    /** Returns the factory of channels that connect to a Unix domain socket. */
    ChannelFactory<? extends Channel> unixClient();

    /** Returns the address of a Unix domain socket. */
    SocketAddress unixAddress(String path);

    /**
     * Returns how long ago the system has last sent data on a connection; {@link Long#MAX_VALUE} if that is unknown. A
     * full socket takes more only when a third of its buffer is sent, which is much later for a slow receiver.
     */
    default long millisSinceSent(Channel connection) {
        return Long.MAX_VALUE;
    }
}
