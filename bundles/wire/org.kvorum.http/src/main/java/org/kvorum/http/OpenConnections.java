// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.kvorum.api.auth.ConnectionUsage;
import org.kvorum.api.rpc.ClientConnections;
import org.kvorum.concurrent.Ticker;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.sockets.AddressText;
import org.kvorum.tls.CertificateNames;

/** The client connections of a server. Thread-safe. */
final class OpenConnections implements ClientConnections {
    private static final int CLOSED_MAX = 1024;

    private final Ticker ticker;
    private final ConnectionMemory memory;

    /** This object's monitor guards all state, so that a list has each connection once. */
    private final Map<Long, Entry> open = new LinkedHashMap<>();

    private final Queue<Connection> closed = new ArrayDeque<>();
    private long lastId;

    private record Entry(long id, Channel channel, String address, long openedNanos, ConnectionUsage usage) {}

    OpenConnections(Ticker ticker, ConnectionMemory memory) {
        this.ticker = ticker;
        this.memory = memory;
    }

    /** Adds a connection, on its event loop. */
    void add(Channel channel) {
        var usage = memory.account(channel).usage();
        Entry entry;
        synchronized (this) {
            long id = ++lastId;
            var address =
                    channel.remoteAddress() instanceof InetSocketAddress inet ? AddressText.of(inet) : "unix:" + id;
            entry = new Entry(id, channel, address, ticker.nanos(), usage);
            open.put(id, entry);
        }
        channel.closeFuture().addListener(_ -> remove(entry));
    }

    private synchronized void remove(Entry entry) {
        open.remove(entry.id());
        if (entry.usage().counts().requests() > 0) {
            closed.add(describe(entry, false));
        }
        if (closed.size() > CLOSED_MAX) {
            closed.remove();
        }
    }

    @Override
    public List<Connection> list() {
        List<Entry> entries;
        List<Connection> former;
        synchronized (this) {
            entries = List.copyOf(open.values());
            former = List.copyOf(closed);
        }
        return Stream.concat(entries.stream().map(entry -> describe(entry, true)), former.stream())
                .toList();
    }

    private Connection describe(Entry entry, boolean isOpen) {
        var tls = isOpen ? entry.channel().pipeline().get(SslHandler.class) : null;
        var certificate = tls == null || !tls.handshakeFuture().isSuccess()
                ? ""
                : CertificateNames.commonName(tls.engine().getSession()).orElse("");
        return new Connection(
                entry.id(),
                entry.address(),
                certificate,
                Duration.ofNanos(ticker.nanos() - entry.openedNanos()),
                isOpen,
                entry.usage().counts());
    }

    @Override
    public void close(long id) {
        Entry entry;
        synchronized (this) {
            entry = open.get(id);
        }
        if (entry != null) {
            var channel = entry.channel();
            PortListener.shutDown(channel);
            var _ = channel.eventLoop()
                    .schedule(
                            () -> {
                                var _ = channel.close();
                            },
                            GRACE.toMillis(),
                            TimeUnit.MILLISECONDS);
        }
    }
}
