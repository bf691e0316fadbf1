// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.function.Predicate;

/** A TCP relay in front of a peer port. Like that of etcd's tests, it holds a connection while the member is down. */
final class PeerRelay implements AutoCloseable {
    private final ServerSocket listener;
    private final int target;
    private final Predicate<String> passes;

    /**
     * Starts to listen.
     *
     * @param passes decides by the first bytes of a connection whether it may continue
     */
    PeerRelay(int port, int target, Predicate<String> passes) throws IOException {
        this.listener = new ServerSocket(port, 256, InetAddress.getLoopbackAddress());
        this.target = target;
        this.passes = passes;
        start(() -> {
            while (!listener.isClosed()) {
                var client = listener.accept();
                start(() -> forward(client));
            }
        });
    }

    static boolean isOpen(int port) {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    private void forward(Socket client) throws IOException {
        try (client) {
            var first = new byte[4096];
            int length = Math.max(0, client.getInputStream().read(first));
            var head = new String(first, 0, length, ISO_8859_1);
            while (!listener.isClosed() && !isOpen(target)) {
                Waiting.pause(Duration.ofMillis(100));
            }
            if (!listener.isClosed() && passes.test(head)) {
                try (var server = new Socket(InetAddress.getLoopbackAddress(), target)) {
                    server.getOutputStream().write(first, 0, length);
                    start(() -> copy(server, client, head));
                    copy(client, server, head);
                }
            }
        }
    }

    private void copy(Socket from, Socket to, String head) throws IOException {
        try (to) {
            to.setTcpNoDelay(true);
            var buffer = new byte[16 << 10];
            var in = from.getInputStream();
            for (int length = in.read(buffer); 0 <= length && passes.test(head); length = in.read(buffer)) {
                to.getOutputStream().write(buffer, 0, length);
            }
        }
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void start(Task task) {
        var thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException closed) {
                // The end of a socket ends its thread.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
