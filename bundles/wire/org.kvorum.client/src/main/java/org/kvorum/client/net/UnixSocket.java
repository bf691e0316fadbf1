// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;

/** A Unix domain socket as a {@link Socket}, which the JDK's TLS needs. It has only what that uses. */
final class UnixSocket extends Socket {
    private final SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);

    UnixSocket() throws IOException {
        super(java.net.Proxy.NO_PROXY);
    }

    @Override
    public void connect(SocketAddress address) throws IOException {
        channel.connect(address);
    }

    @Override
    public boolean isConnected() {
        return channel.isConnected();
    }

    @Override
    public InputStream getInputStream() {
        return Channels.newInputStream(channel);
    }

    @Override
    public OutputStream getOutputStream() {
        return Channels.newOutputStream(channel);
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // both calls are thread-safe
    public void close() throws IOException {
        channel.close();
        super.close();
    }
}
