// SPDX-License-Identifier: Apache-2.0
package org.kvorum.failpoints;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets test drivers of etcd decide what happens at the {@link FailPoint}s, with the protocol of gofail. Thread-safe.
 */
public final class Gofail implements FailPoints {
    /** The address of the HTTP server. */
    static final String HTTP = "GOFAIL_HTTP";

    /** The terms from the start on. */
    static final String TERMS = "GOFAIL_FAILPOINTS";

    private static final Logger LOG = LoggerFactory.getLogger(Gofail.class);
    private static final String COUNT = "/count";
    private static final String SEVERAL = "failpoints";

    private final Map<String, FailPoint> points = new TreeMap<>();
    private final Map<FailPoint, FailTerm> terms = new ConcurrentHashMap<>();
    private final Map<FailPoint, AtomicLong> counts = new ConcurrentHashMap<>();

    Gofail() {
        for (var point : FailPoint.values()) {
            points.put(point.label(), point);
        }
    }

    /** A name that no fail point has. */
    private static final class UnknownPointException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        UnknownPointException(String name) {
            super("no fail point named \"" + name + "\"");
        }
    }

    /** Starts the HTTP server. The caller stops it. */
    HttpServer listen(String address) throws IOException {
        int colon = address.lastIndexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException(HTTP + " must be host:port, not \"" + address + "\"");
        }
        var server = HttpServer.create(
                new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))), 0);
        server.createContext("/", this::serve);
        server.start();
        LOG.atWarn().addKeyValue("address", address).log("serving fail points: clients can stop this process");
        return server;
    }

    @Override
    public @Nullable String failure(FailPoint point) {
        var term = currentTerm(point);
        if (term == null) {
            return null;
        }
        counter(point).incrementAndGet();
        return term.act();
    }

    /** Waits for {@link #handle}, so that a change is in effect when its response arrives. */
    private synchronized @Nullable FailTerm currentTerm(FailPoint point) {
        return terms.get(point);
    }

    private AtomicLong counter(FailPoint point) {
        return counts.computeIfAbsent(point, first -> new AtomicLong());
    }

    /** Sets {@code name=term}, or several of them with semicolons between them. */
    void setAll(String text) {
        parsed(text).run();
    }

    /** Checks the text like {@link #setAll}, and returns the task that sets the terms. */
    private Runnable parsed(String text) {
        var tasks = new ArrayList<Runnable>();
        for (var part : text.split(";", -1)) {
            if (!part.isBlank()) {
                int equals = part.indexOf('=');
                if (equals < 0) {
                    throw new IllegalArgumentException("\"" + part.strip() + "\" is not of the form name=term");
                }
                tasks.add(parsed(
                        part.substring(0, equals).strip(),
                        part.substring(equals + 1).strip()));
            }
        }
        return () -> tasks.forEach(Runnable::run);
    }

    private Runnable parsed(String name, String text) {
        var point = point(name);
        if (text.isEmpty() || text.equals("off")) {
            return () -> terms.remove(point);
        }
        var term = FailTerm.parse(text);
        return () -> terms.put(point, term);
    }

    private FailPoint point(String name) {
        return Optional.ofNullable(points.get(name)).orElseThrow(() -> new UnknownPointException(name));
    }

    /** Returns the response to a GET request for the path without its first slash. */
    String get(String path) {
        if (path.isEmpty()) {
            var list = new StringBuilder();
            points.forEach((name, point) ->
                    list.append(name).append('=').append(text(point)).append('\n'));
            return list.toString();
        }
        return path.endsWith(COUNT)
                ? counter(point(path.substring(0, path.length() - COUNT.length())))
                                .get() + "\n"
                : text(point(path)) + "\n";
    }

    private String text(FailPoint point) {
        var term = terms.get(point);
        return term == null ? "" : term.text();
    }

    private void serve(HttpExchange exchange) throws IOException {
        handle(exchange, new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
    }

    private synchronized void handle(HttpExchange exchange, String body) throws IOException {
        var path = exchange.getRequestURI().getPath().substring(1);
        Runnable change = () -> {};
        try {
            switch (exchange.getRequestMethod()) {
                case "GET" -> respond(exchange, 200, get(path));
                case "PUT" -> {
                    change = path.equals(SEVERAL) ? parsed(body) : parsed(path, body.strip());
                    respond(exchange, 204, "");
                }
                case "DELETE" -> {
                    change = parsed(path, "");
                    respond(exchange, 204, "");
                }
                default -> respond(exchange, 405, "use GET, PUT or DELETE\n");
            }
        } catch (UnknownPointException e) {
            respond(exchange, 404, e.getMessage() + "\n");
        } catch (IllegalArgumentException e) {
            respond(exchange, 400, e.getMessage() + "\n");
        } finally {
            exchange.close();
        }
        // after the response, because the process may exit immediately
        change.run();
    }

    private static void respond(HttpExchange exchange, int status, String text) throws IOException {
        var bytes = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        if (bytes.length != 0) {
            exchange.getResponseBody().write(bytes);
        }
    }
}
