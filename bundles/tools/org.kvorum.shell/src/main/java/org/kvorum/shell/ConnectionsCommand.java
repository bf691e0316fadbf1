// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.kvorum.api.rpc.ClientConnections;
import org.kvorum.concurrent.Ticker;
import org.kvorum.text.GoDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The command {@code connections}: lists the client connections of a member, and closes some. */
final class ConnectionsCommand {
    static final String USAGE = "connections [list | close] [ID...] [--user NAME] [--host HOST]";

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionsCommand.class);
    private static final double KIB = 1024;
    private static final double NANOS_PER_SECOND = 1e9;

    private ConnectionsCommand() {}

    static Rows run(ClientConnections connections, Ticker ticker, Arguments words) {
        var user = words.option("--user");
        var host = words.option("--host");
        var subcommand = words.next("list");
        var ids = new TreeSet<Long>();
        for (var word = words.next(""); !word.isEmpty(); word = words.next("")) {
            if (!word.matches("\\d{1,18}")) {
                throw new ShellException(
                        "a connection ID must be a number, not \"" + word + "\"; 'connections' lists them");
            }
            ids.add(Long.parseLong(word));
        }
        words.end();
        Predicate<ClientConnections.Connection> chosen = connection -> connection.open()
                && (ids.isEmpty() || ids.contains(connection.id()))
                && user.map(connection.client()::equals).orElse(true)
                && host.map(name -> List.of(name, "[" + name + "]").contains(connection.host()))
                        .orElse(true);
        return switch (subcommand) {
            case "list" -> list(connections, ticker, chosen);
            case "close" -> {
                if (ids.isEmpty() && user.isEmpty() && host.isEmpty()) {
                    throw new ShellException(
                            "choose the connections to close, by their IDs, with --user or with --host");
                }
                yield close(connections, chosen);
            }
            default -> throw new ShellException("unknown subcommand " + subcommand + "; use list or close");
        };
    }

    /** Measures the load for one second, and shows the busiest connection first. */
    private static Rows list(
            ClientConnections connections, Ticker ticker, Predicate<ClientConnections.Connection> chosen) {
        long start = ticker.nanos();
        var before = connections.list();
        try {
            var _ = new CountDownLatch(1).await(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        var load = since(before, connections.list());
        double seconds = (ticker.nanos() - start) / NANOS_PER_SECOND;
        var rows = new Rows("id", "address", "user", "age", "requests/s", "KiB/s", "watches");
        load.stream()
                .filter(chosen)
                .sorted(Comparator.comparingLong(
                        connection -> -connection.counts().bytes()))
                .forEach(connection -> rows.add(
                        connection.id(),
                        connection.address(),
                        client(connection),
                        GoDuration.format(connection.age().truncatedTo(ChronoUnit.SECONDS)),
                        Math.round(connection.counts().requests() / seconds),
                        Math.round(connection.counts().bytes() / seconds / KIB),
                        connection.counts().watches()));
        return rows;
    }

    /** Returns the connections with the load that they have had since an earlier list. */
    static List<ClientConnections.Connection> since(
            List<ClientConnections.Connection> earlier, List<ClientConnections.Connection> later) {
        var before = earlier.stream()
                .collect(Collectors.toMap(ClientConnections.Connection::id, ClientConnections.Connection::counts));
        return later.stream()
                .map(now -> {
                    var old = before.get(now.id());
                    return old == null
                            ? now
                            : new ClientConnections.Connection(
                                    now.id(),
                                    now.address(),
                                    now.certificate(),
                                    now.age(),
                                    now.open(),
                                    now.counts().since(old));
                })
                .toList();
    }

    private static Rows close(ClientConnections connections, Predicate<ClientConnections.Connection> chosen) {
        var rows = new Rows("closing", "address", "user");
        for (var connection : connections.list().stream().filter(chosen).toList()) {
            LOG.atInfo()
                    .addKeyValue("remote-addr", connection.address())
                    .addKeyValue("user", connection.client())
                    .log("closing a client connection for an operator");
            connections.close(connection.id());
            rows.add(connection.id(), connection.address(), client(connection));
        }
        if (rows.isEmpty()) {
            throw new ShellException("no open connection matches; 'connections' lists them");
        }
        return rows;
    }

    /** A client chooses the name in its certificate, so it must not control the terminal. */
    private static String client(ClientConnections.Connection connection) {
        return connection.client().isEmpty() ? "-" : connection.client().replaceAll("\\p{Cc}", "?");
    }
}
