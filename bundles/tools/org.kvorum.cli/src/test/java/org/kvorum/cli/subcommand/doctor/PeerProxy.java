// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.doctor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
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
        /** Stalls a connection at the first piece of more than 1,400 bytes, as TCP does with a wrong MTU. */
        DROPPING_LARGE,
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
            var from = new AtomicReference<>("");
            daemon(() -> copy(from, far, near));
            return copy(from, near, far);
        } finally {
            sockets.remove(near);
        }
    }

    /** Copies one direction. Requests that name their sender share connections with link probes, which do not. */
    private boolean copy(AtomicReference<String> from, Socket source, Socket sink)
            throws IOException, InterruptedException {
        try (source;
                sink) {
            var in = source.getInputStream();
            var buffer = new byte[1 << 16];
            for (int count = in.read(buffer); 0 <= count; count = in.read(buffer)) {
                var text = new String(buffer, 0, count, StandardCharsets.ISO_8859_1);
                if (text.startsWith("GET /") || text.startsWith("POST /")) {
                    var sender = FROM.matcher(text);
                    from.set(sender.find() ? sender.group(1) : "");
                }
                var client = Objects.requireNonNull(from.get());
                while ((links.apply(client) == Link.SILENT
                                || (links.apply(client) == Link.DROPPING_LARGE && 1400 < count))
                        && !listener.isClosed()) {
                    Thread.sleep(50);
                }
                var link = links.apply(client);
                if (link == Link.LOSING_REQUESTS && text.startsWith("POST /raft ")) {
                    return in.readAllBytes().length == 0;
                }
                if (link == Link.RESET || link == Link.LOSING_REQUESTS) {
                    return false;
                }
                if (link == Link.SLOW) {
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
