// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.doctor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The network in front of the peer port of a member. Its faults may depend on the member that has connected. */
final class PeerProxy implements AutoCloseable {
    private static final Pattern FROM = Pattern.compile("(?i)x-server-from: (\\w+)");

    enum Link {
        OPEN,
        /** Delays the bytes by 120 ms in each direction. */
        SLOW,
        /** Closes connections. */
        RESET,
        /** Keeps connections open, and transfers nothing. */
        SILENT,
        /** Closes streams, and never responds to a {@code POST /raft}, even after the link is open again. */
        LOSING_REQUESTS
    }

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    /** The port of the member; 0 while it is not running. */
    volatile int target;

    /** Returns the state of the link from the member with a hexadecimal id. */
    volatile Function<String, Link> links = from -> Link.OPEN;

    PeerProxy() throws IOException {
        daemon(() -> {
            while (true) {
                var near = listener.accept();
                daemon(() -> serve(near));
            }
        });
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    private boolean serve(Socket near) throws IOException, InterruptedException {
        sockets.add(near);
        try (near;
                var far = new Socket(InetAddress.getLoopbackAddress(), target)) {
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
            var buffer = new byte[1 << 16];
            int count = near.getInputStream().read(buffer);
            var sender = FROM.matcher(new String(buffer, 0, Math.max(0, count), StandardCharsets.ISO_8859_1));
            var from = sender.find() ? sender.group(1) : "";
            daemon(() -> copy(from, far, near, new byte[1 << 16], 0));
            return copy(from, near, far, buffer, count);
        } finally {
            sockets.remove(near);
        }
    }

    /** Copies the bytes that are in the buffer, and then all others. */
    private boolean copy(String from, Socket source, Socket sink, byte[] buffer, int first)
            throws IOException, InterruptedException {
        try (source;
                sink) {
            var in = source.getInputStream();
            for (int count = first; 0 <= count; count = in.read(buffer)) {
                while (links.apply(from) == Link.SILENT && !listener.isClosed()) {
                    Thread.sleep(50);
                }
                var link = links.apply(from);
                if (link == Link.LOSING_REQUESTS
                        && new String(buffer, 0, count, StandardCharsets.ISO_8859_1).startsWith("POST /raft ")) {
                    return in.readAllBytes().length == 0;
                }
                if (link == Link.RESET || link == Link.LOSING_REQUESTS) {
                    return false;
                }
                if (link == Link.SLOW && 0 < count) {
                    Thread.sleep(120);
                }
                sink.getOutputStream().write(buffer, 0, count);
            }
            return true;
        }
    }

    private static void daemon(Callable<?> task) {
        var thread = new Thread(
                () -> {
                    try {
                        task.call();
                    } catch (IOException | InterruptedException ended) {
                        // One side has closed the connection, or the proxy is closed.
                    } catch (Exception e) {
                        throw new AssertionError(e);
                    }
                },
                "peer-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (var socket : sockets) {
            socket.close();
        }
    }
}
