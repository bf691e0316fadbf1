// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The network between members: a TCP proxy for each advertised peer URL, with a link for each direction of each pair. A
 * link is not a connection: bytes from a to b are in a's requests and in the responses to b. Thread-safe.
 */
public final class Network implements AutoCloseable {
    /** The name of an unidentified or unknown sender. */
    static final String UNKNOWN = "?";

    private record Direction(String from, String to) {}

    private final Map<String, String> namesById = new ConcurrentHashMap<>();
    private final Map<Direction, Link> links = new ConcurrentHashMap<>();
    private final Map<String, ServerSocketChannel> listeners = new ConcurrentHashMap<>();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

    /** Forwards connections from the advertised address of a member to its actual one. */
    public void listen(String name, InetSocketAddress advertised, InetSocketAddress actual) throws IOException {
        var listener = ServerSocketChannel.open();
        listener.bind(advertised, 256);
        listeners.put(name, listener);
        var thread = new Thread(() -> accept(listener, name, actual), "network-" + name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Removes the member and frees its address. */
    public void unlisten(String name) {
        var listener = listeners.remove(name);
        if (listener != null) {
            try {
                listener.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void accept(ServerSocketChannel listener, String name, InetSocketAddress actual) {
        while (listener.isOpen()) {
            SocketChannel dialed;
            try {
                dialed = listener.accept();
            } catch (IOException closed) {
                return;
            }
            try {
                var connection = Connection.open(this, dialed, actual, name);
                // register the connection before forwarding, so that a following cut closes it too
                connections.add(connection);
                connection.begin();
            } catch (IOException refused) {
                try {
                    dialed.close();
                } catch (IOException closedAlready) {
                    // the listener is being closed
                }
            }
        }
    }

    /** Sets the name of a member id. */
    public void introduce(long id, String name) {
        namesById.put(Long.toHexString(id), name);
    }

    String nameOf(String id) {
        return namesById.getOrDefault(id, UNKNOWN);
    }

    void forget(Connection connection) {
        connections.remove(connection);
    }

    void pass(String from, String to) throws IOException, InterruptedException {
        if (from.equals(UNKNOWN) || to.equals(UNKNOWN)) {
            var known = from.equals(UNKNOWN) ? to : from;
            if (isIsolated(known)) {
                throw new IOException("connection lost");
            }
            return;
        }
        link(from, to).pass();
    }

    private boolean isIsolated(String name) {
        boolean any = false;
        for (var entry : links.entrySet()) {
            if (entry.getKey().to().equals(name)) {
                if (!entry.getValue().isBlocked()) {
                    return false;
                }
                any = true;
            }
        }
        return any;
    }

    private Link link(String from, String to) {
        return links.computeIfAbsent(new Direction(from, to), direction -> new Link());
    }

    /** Closes all connections between both members and refuses new ones. */
    public void cut(String a, String b) {
        link(a, b).cut();
        link(b, a).cut();
        reset(a, b);
    }

    /** Holds all bytes in this direction back, without closing connections. */
    public void stall(String from, String to) {
        link(from, to).stall();
    }

    /** Holds all bytes in both directions back, without closing connections. */
    public void stallBoth(String a, String b) {
        stall(a, b);
        stall(b, a);
    }

    /** Delays all bytes between both members. */
    public void delay(String a, String b, Duration delay) {
        link(a, b).delay(delay);
        link(b, a).delay(delay);
    }

    /** Closes connections between both members at random. */
    public void drop(String a, String b, double chance) {
        link(a, b).drop(chance);
        link(b, a).drop(chance);
    }

    /** Closes all connections between both members; they may connect again. */
    public void reset(String a, String b) {
        connections.stream().filter(connection -> connection.isBetween(a, b)).forEach(Connection::close);
    }

    /** Ends all faults; bytes that were held back arrive. */
    public void heal() {
        links.values().forEach(Link::heal);
    }

    @Override
    public void close() {
        listeners.keySet().forEach(this::unlisten);
        heal();
        connections.forEach(Connection::close);
    }
}
