// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;

/**
 * Prevents a client from resuming TLS sessions. A resumed session skips the verification of the server, whose
 * certificate may have expired since. The JDK resumes a TLS 1.3 session even if it was invalidated, but it caches no
 * session for a peer without a port. That also holds for an {@code SSLContext} of the application.
 */
final class SessionResumption {
    private SessionResumption() {}

    /** Returns the port to pass to an engine. Only a client that verifies nothing may resume sessions. */
    static int peerPort(boolean verifies, int port) {
        return verifies ? -1 : port;
    }

    /** Returns a view of a connected socket that has the {@link #peerPort}, because an SSL socket reads it there. */
    static Socket transport(boolean verifies, Socket socket) {
        return new View(socket, peerPort(verifies, socket.getPort()));
    }

    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // the socket synchronizes
    private static final class View extends Socket {
        private final Socket socket;
        private final int port;

        View(Socket socket, int port) {
            super(java.net.Proxy.NO_PROXY);
            this.socket = socket;
            this.port = port;
        }

        @Override
        public int getPort() {
            return port;
        }

        @Override
        public InetAddress getInetAddress() {
            return socket.getInetAddress();
        }

        @Override
        public SocketAddress getRemoteSocketAddress() {
            return socket.getRemoteSocketAddress();
        }

        @Override
        public SocketAddress getLocalSocketAddress() {
            return socket.getLocalSocketAddress();
        }

        @Override
        public InetAddress getLocalAddress() {
            return socket.getLocalAddress();
        }

        @Override
        public int getLocalPort() {
            return socket.getLocalPort();
        }

        @Override
        public String toString() {
            return socket.toString();
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return socket.getInputStream();
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            return socket.getOutputStream();
        }

        @Override
        public int getSoTimeout() throws SocketException {
            return socket.getSoTimeout();
        }

        @Override
        public void setSoTimeout(int millis) throws SocketException {
            socket.setSoTimeout(millis);
        }

        @Override
        public int getSoLinger() throws SocketException {
            return socket.getSoLinger();
        }

        @Override
        public boolean isConnected() {
            return socket.isConnected();
        }

        @Override
        public boolean isClosed() {
            return socket.isClosed();
        }

        @Override
        public boolean isInputShutdown() {
            return socket.isInputShutdown();
        }

        @Override
        public boolean isOutputShutdown() {
            return socket.isOutputShutdown();
        }

        @Override
        public void shutdownInput() throws IOException {
            socket.shutdownInput();
        }

        @Override
        public void shutdownOutput() throws IOException {
            socket.shutdownOutput();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
