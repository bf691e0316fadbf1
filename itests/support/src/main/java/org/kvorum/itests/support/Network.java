// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.kvorum.itests.support.FaultProxy.Connection;

/**
 * The network between members: a {@link FaultProxy} for each advertised peer URL, with a link for each direction of
 * each pair. A link is not a connection: bytes from a to b are in a's requests and in the responses to b. Thread-safe.
 */
public final class Network implements AutoCloseable {
    /** The name of an unidentified or unknown sender. */
    static final String UNKNOWN = "?";

    private static final int PIECE_BYTES = 128 << 10;
    private static final int HEADERS_BYTES_MAX = 16 << 10;
    private static final byte TLS_HANDSHAKE = 0x16;

    private record Direction(String from, String to) {}

    private final Map<String, String> namesById = new ConcurrentHashMap<>();
    private final Map<Direction, Link> links = new ConcurrentHashMap<>();
    private final Map<FaultProxy, String> namesByProxy = new ConcurrentHashMap<>();

    /** Forwards connections from the advertised address of a member to its actual one. */
    public void listen(String name, InetSocketAddress advertised, InetSocketAddress actual) throws IOException {
        var proxy = new FaultProxy(advertised, 0, connection -> {
            connection.connect(actual);
            forward(connection, name);
        });
        namesByProxy.put(proxy, name);
    }

    /** Removes the member and frees its address. */
    public void unlisten(String name) {
        proxies(name).forEach(FaultProxy::unlisten);
    }

    private Stream<FaultProxy> proxies(String name) {
        return namesByProxy.keySet().stream().filter(proxy -> name.equals(namesByProxy.get(proxy)));
    }

    private void forward(Connection connection, String target) {
        var halfClosed = new AtomicBoolean();
        for (boolean requests : List.of(true, false)) {
            var from = requests ? connection.client : connection.server;
            var to = requests ? connection.server : connection.client;
            FaultProxy.Filter filter = requests
                    ? (piece, length) -> pass(source(connection), target)
                    : (piece, length) -> pass(target, source(connection));
            connection.start(() -> {
                var piece = new byte[PIECE_BYTES];
                if (requests) {
                    int length = readHeaders(connection, piece);
                    filter.pass(piece, length);
                    to.getOutputStream().write(piece, 0, length);
                }
                connection.copy(from, to, piece, filter);
                to.shutdownOutput();
                if (halfClosed.getAndSet(true)) {
                    connection.close();
                }
            });
        }
    }

    /** The headers of the first request identify the sender. With TLS, it stays unknown. */
    private static int readHeaders(Connection connection, byte[] piece) throws IOException {
        var headers = "";
        while (!headers.contains("\r\n\r\n") && headers.length() < HEADERS_BYTES_MAX && piece[0] != TLS_HANDSHAKE) {
            int count =
                    connection.client.getInputStream().read(piece, headers.length(), piece.length - headers.length());
            if (count < 0) {
                throw new EOFException();
            }
            headers = new String(piece, 0, headers.length() + count, StandardCharsets.ISO_8859_1);
        }
        connection.identify(headers);
        return headers.length();
    }

    /** Sets the name of a member id. */
    public void introduce(long id, String name) {
        namesById.put(Long.toHexString(id), name);
    }

    /** Looked up each time, because the ids of a new cluster are known only when it is running. */
    private String source(Connection connection) {
        return namesById.getOrDefault(connection.sender(), UNKNOWN);
    }

    private void pass(String from, String to) throws IOException, InterruptedException {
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
        Stream.concat(connections(a, b), connections(b, a)).forEach(Connection::close);
    }

    private Stream<Connection> connections(String from, String to) {
        return proxies(to)
                .flatMap(proxy -> proxy.connections().stream())
                .filter(connection -> source(connection).equals(from));
    }

    /** Ends all faults; bytes that were held back arrive. */
    public void heal() {
        links.values().forEach(Link::heal);
    }

    @Override
    public void close() {
        namesByProxy.keySet().forEach(FaultProxy::close);
        heal();
    }
}
