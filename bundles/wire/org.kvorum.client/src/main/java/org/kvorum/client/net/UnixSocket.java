// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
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

    /** The streams of {@code Channels} would not do: in JDK 17, a blocked read also blocks writes. */
    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                var one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                return channel.read(ByteBuffer.wrap(target, offset, length));
            }
        };
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] source, int offset, int length) throws IOException {
                for (var rest = ByteBuffer.wrap(source, offset, length); rest.hasRemaining(); ) {
                    channel.write(rest);
                }
            }
        };
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // both calls are thread-safe
    public void close() throws IOException {
        channel.close();
        super.close();
    }
}
