// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.env.Origin;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.rpc.call.ClientMemory;
import org.kvorum.rpc.http2.CallHandler;
import org.kvorum.rpc.net.EventLoops;
import org.kvorum.rpc.net.HttpSide;
import org.kvorum.rpc.net.ListenUrl;
import org.kvorum.rpc.net.Listeners;
import org.kvorum.rpc.net.PortSecurity;
import org.kvorum.sockets.AddressText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listeners of an edge: one for each URL of the settings. */
final class ClientPorts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientPorts.class);

    private final ClientMemory memory;
    private final EdgeSettings settings;
    private final PortSecurity security;
    private final Listeners listeners;
    private final @Nullable EventLoop profiling;
    private final List<SocketAddress> addresses = new ArrayList<>();

    /**
     * Reads the certificates. The caller closes the loops.
     *
     * @throws UncheckedIOException if that fails
     */
    ClientPorts(EdgeSettings settings, Environment environment, Metrics metrics, EventLoops loops) {
        this.settings = settings;
        this.memory = new ClientMemory(environment.memory().pool(Share.CONNECTIONS));
        this.security = security(settings, environment, metrics);
        this.listeners = new Listeners(loops, environment, settings.sharesPorts(), memory);
        this.profiling = settings.profiles()
                ? environment.newEventLoop("profiles", failure -> LOG.error("profiles failed", failure))
                : null;
    }

    /** Returns the memory that the requests of all ports share. */
    ClientMemory memory() {
        return memory;
    }

    /** Returns the addresses for clients. */
    List<SocketAddress> addresses() {
        return List.copyOf(addresses);
    }

    /** Returns the loop that makes the profiles of this process; {@code null} if clients may not read them. */
    @Nullable
    EventLoop profiling() {
        return profiling;
    }

    @Override
    public void close() {
        listeners.close();
        if (security.tls() != null) {
            security.tls().close();
        }
        if (profiling != null) {
            profiling.close();
        }
    }

    private static PortSecurity security(EdgeSettings settings, Environment environment, Metrics metrics) {
        var secure = Stream.of(settings.clientUrls(), settings.clientHttpUrls(), settings.metricsUrls())
                .flatMap(List::stream)
                .filter(ListenUrl::secure)
                .toList();
        if (secure.isEmpty()) {
            return PortSecurity.PLAIN;
        }
        try {
            var tls = settings.security().open(secure, environment.clock());
            metrics.gauge(
                    "kvorum_tls_certificate_expiry_seconds",
                    "The time until the certificate of the endpoint expires.",
                    List.of("endpoint", "client"),
                    () -> tls.remaining().toSeconds());
            return new PortSecurity(tls, false, settings.security().clientCertificates());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen on " + secure.get(0).text() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Starts to listen.
     *
     * @param clients the pages for clients
     * @param metrics the pages at the additional URLs for monitoring
     * @param nothing the answer of a gRPC port when HTTP has its own port
     * @return logs that clients are served; drivers wait for these lines, so run it only when they are true
     * @throws UncheckedIOException if an address is not available
     */
    Runnable open(CallHandler methods, HttpSide clients, HttpSide metrics, HttpSide nothing) {
        boolean apart = !settings.clientHttpUrls().isEmpty();
        var reports = new ArrayList<Runnable>();
        for (var url : withoutTwins(settings.clientUrls())) {
            var http = apart ? nothing : clients;
            var bound = listeners.serveGrpc(url, methods, http, settings.limits(), of(url, settings.clientUrls()));
            addresses.addAll(bound);
            reports.add(() -> served(url, apart ? "grpc" : "grpc+http", bound));
        }
        for (var url : withoutTwins(settings.clientHttpUrls())) {
            var bound = listeners.serveHttp(
                    url, clients, Origin.CLIENT, settings.limits(), of(url, settings.clientHttpUrls()));
            addresses.addAll(bound);
            reports.add(() -> served(url, "http", bound));
        }
        for (var url : withoutTwins(settings.metricsUrls())) {
            listeners.serveHttp(url, metrics, Origin.OPERATION, settings.limits(), of(url, settings.metricsUrls()));
            LOG.atInfo().addKeyValue("address", url.text()).log("serving metrics");
        }
        return () -> reports.forEach(Runnable::run);
    }

    /** Omits a URL without TLS if another URL has the same address with TLS: one port can serve both. */
    private static List<ListenUrl> withoutTwins(List<ListenUrl> urls) {
        return urls.stream()
                .filter(url -> url.secure() || urls.stream().noneMatch(url::isPlainTwinOf))
                .toList();
    }

    private PortSecurity of(ListenUrl url, List<ListenUrl> urls) {
        if (!url.secure()) {
            return PortSecurity.PLAIN;
        }
        boolean plainToo = urls.stream().anyMatch(other -> other.isPlainTwinOf(url));
        return new PortSecurity(security.tls(), plainToo, security.usersFromCertificates());
    }

    private static void served(ListenUrl url, String traffic, List<SocketAddress> bound) {
        LOG.info("ready to serve client requests");
        for (var address : bound) {
            LOG.atInfo()
                    .addKeyValue("traffic", traffic)
                    .addKeyValue("address", AddressText.of(address))
                    .log(
                            url.secure()
                                    ? "serving client traffic securely"
                                    : "serving client traffic insecurely; this is strongly discouraged!");
        }
    }
}
