// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A TCP proxy in front of a server, which can lose answers and connections. */
final class Relay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile int port;
    private volatile boolean refusing;
    private volatile boolean deaf;

    Relay(Server server) throws IOException {
        leadTo(server);
        start(() -> {
            while (!listener.isClosed()) {
                try {
                    accept(listener.accept());
                } catch (IOException closed) {
                    // The loop decides.
                }
            }
        });
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    void leadTo(Server server) {
        port = Integer.parseInt(server.url().substring(server.url().lastIndexOf(':') + 1));
    }

    /** Drops all that the server sends. */
    void loseAnswers() {
        deaf = true;
    }

    /** Closes all connections, and new ones too. */
    void cut() {
        refusing = true;
        for (var socket : List.copyOf(sockets)) {
            try (socket) {
                sockets.remove(socket);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    void heal() {
        deaf = false;
        refusing = false;
    }

    private void accept(Socket client) throws IOException {
        var server = new Socket();
        sockets.addAll(List.of(client, server));
        try {
            server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        } catch (IOException e) {
            client.close();
        }
        if (refusing) {
            client.close();
        }
        start(() -> copy(client, server, false));
        start(() -> copy(server, client, true));
    }

    private void copy(Socket from, Socket to, boolean answers) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            var buffer = new byte[1 << 16];
            for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                if (!answers || !deaf) {
                    to.getOutputStream().write(buffer, 0, count);
                }
            }
        } catch (IOException closed) {
            // Both sockets are closed now.
        }
    }

    private static void start(Runnable body) {
        var thread = new Thread(body, "relay");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
    }
}
