// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/**
 * A TCP proxy that injects faults. A handler adds the faults that depend on the protocol: {@link Relay} those of
 * HTTP/2, and {@link Network} those between members. Thread-safe.
 */
public final class FaultProxy implements AutoCloseable {
    private static final Pattern SENDER = Pattern.compile("(?i)\r\nX-Server-From: *([0-9a-f]+)");

    /** Sets a new connection up. Blocking work belongs in {@link Connection#start}. An exception closes it. */
    public interface Handler {
        void open(Connection connection) throws IOException;
    }

    /** The work of one thread of a connection. */
    public interface Task {
        void run() throws IOException, InterruptedException;
    }

    /** Sees each piece of data before it is forwarded. It may block, or throw to close the connection. */
    public interface Filter {
        void pass(byte[] piece, int length) throws IOException, InterruptedException;
    }

    private final ServerSocket listener = new ServerSocket();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final AtomicInteger accepted = new AtomicInteger();
    private final Link link = new Link();
    private volatile boolean refusing;
    private volatile long connectionBytesMax = Long.MAX_VALUE;

    /** Starts to listen. If the size of the receive buffer is 0, Linux lets it grow to tens of megabytes. */
    public FaultProxy(InetSocketAddress address, int receiveBufferBytes, Handler handler) throws IOException {
        if (receiveBufferBytes > 0) {
            listener.setReceiveBufferSize(receiveBufferBytes);
        }
        listener.bind(address, 256);
        daemon(() -> {
            while (!listener.isClosed()) {
                try {
                    new Connection(listener.accept()).open(handler);
                } catch (IOException closed) {
                    // The loop decides.
                }
            }
        });
    }

    /** Returns a proxy for a local port. Its buffers are small, so that a stall soon reaches the sender. */
    public static FaultProxy to(int port) throws IOException {
        int bufferBytes = 256 << 10;
        return new FaultProxy(loopback(0), bufferBytes, connection -> {
            connection.server.setReceiveBufferSize(bufferBytes);
            connection.connect(loopback(port));
            connection.forward((piece, length) -> {});
        });
    }

    public static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    public String url() {
        return "http://" + listener.getInetAddress().getHostAddress() + ":" + listener.getLocalPort();
    }

    /** Returns the number of all connections so far. */
    public int accepted() {
        return accepted.get();
    }

    List<Connection> connections() {
        return List.copyOf(connections);
    }

    /** Closes all connections; new ones work. */
    public void cut() {
        connections.forEach(Connection::close);
    }

    /** Closes each connection when it has carried more than this in one direction. */
    public void cutAfter(long bytes) {
        connectionBytesMax = bytes;
    }

    /** Closes all connections, and new ones too. */
    public void refuse() {
        refusing = true;
        cut();
    }

    /** Stops all transfers; sent data stays in the buffers. */
    public void stall() {
        link.stall();
    }

    /** Ends {@link #refuse} and {@link #stall}. */
    public void heal() {
        refusing = false;
        link.heal();
    }

    /** Frees the address. Open connections continue. */
    public void unlisten() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        unlisten();
        refuse();
    }

    private static void daemon(Runnable body) {
        var thread = new Thread(body, "fault-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    /** The two sockets of a connection. */
    public final class Connection {
        public final Socket client;
        public final Socket server = new Socket();
        private volatile String sender = "";

        private Connection(Socket client) {
            this.client = client;
        }

        private void open(Handler handler) {
            // Register it first, so that a concurrent cut closes it too.
            connections.add(this);
            accepted.incrementAndGet();
            run(refusing ? this::close : () -> handler.open(this));
        }

        public void connect(InetSocketAddress target) throws IOException {
            server.connect(target);
            server.setTcpNoDelay(true);
            client.setTcpNoDelay(true);
        }

        public boolean isProxyListening() {
            return !listener.isClosed();
        }

        /** Takes the sender from the headers of a peer request. */
        public void identify(CharSequence headers) {
            var found = SENDER.matcher(headers);
            sender = found.find() ? found.group(1) : "";
        }

        /** Returns the hexadecimal id of the member that has connected; empty if it is unknown. */
        public String sender() {
            return sender;
        }

        /** Runs a task in a new thread. An exception closes the connection. */
        public void start(Task task) {
            daemon(() -> run(task));
        }

        private void run(Task task) {
            try {
                task.run();
            } catch (IOException | InterruptedException ended) {
                close();
            } catch (RuntimeException e) {
                close();
                throw e;
            }
        }

        /** Starts to copy both directions. The end of either closes the connection. */
        public void forward(Filter filter) {
            for (var from : List.of(client, server)) {
                start(() -> {
                    copy(from, from.equals(client) ? server : client, new byte[64 << 10], filter);
                    close();
                });
            }
        }

        void copy(Socket from, Socket to, byte[] piece, Filter filter) throws IOException, InterruptedException {
            var in = from.getInputStream();
            long carried = 0;
            for (int length = in.read(piece); 0 <= length && carried <= connectionBytesMax; length = in.read(piece)) {
                carried += length;
                link.pass();
                filter.pass(piece, length);
                to.getOutputStream().write(piece, 0, length);
            }
        }

        void close() {
            try (client;
                    server) {
                connections.remove(this);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
