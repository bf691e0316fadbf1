// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.kvorum.api.env.Environment;
import org.kvorum.api.telemetry.TelemetryFactory;
import org.kvorum.client.net.Balancer;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.client.net.Dialer;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.proxy.common.ClassPathServices;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running proxy: its connections to the cluster, its services, and the server for them. */
final class Proxy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Proxy.class);
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(10);

    /** Closes the open parts; the newest comes first. */
    private final Deque<Runnable> parts = new ConcurrentLinkedDeque<>();

    private final ProxyServer server;

    /** The client URLs of the members at the last synchronization. */
    private volatile Set<String> synced = Set.of();

    /**
     * How the proxy reaches the cluster.
     *
     * @param syncInterval how often it fetches the current member list; zero for never
     */
    record Cluster(List<String> endpoints, Duration syncInterval, ConnectionOptions connections) {}

    /**
     * Starts a proxy. After an exception, everything is closed again.
     *
     * @throws IOException if a certificate for the cluster is not valid
     * @throws java.io.UncheckedIOException if it cannot listen on an address
     */
    Proxy(Cluster cluster, ProxyServices.Settings keys, ProxyServer.Settings clients, Environment environment)
            throws IOException {
        try {
            var telemetry = ClassPathServices.load(TelemetryFactory.class).create(environment);
            var loop = environment.newEventLoop("proxy", failure -> LOG.error("the proxy has failed", failure));
            parts.push(loop::close);
            var scheduler = Scheduler.of(loop, environment.ticker(), environment.random());
            var dialer = new Dialer(cluster.connections(), scheduler);
            var members = new Balancer(cluster.endpoints(), dialer, Balancer.Policy.ROUND_ROBIN);
            parts.push(members::close);
            // Clients may have other proxies to turn to.
            members.failFast();
            if (!cluster.syncInterval().isZero()) {
                var rpc = new RpcClient(members, Credentials.NONE, scheduler);
                members.sync(cluster.syncInterval(), () -> rpc.clientUrls(CallOptions.within(SYNC_TIMEOUT))
                        .thenApply(this::logIfChanged));
            }
            var services = new ProxyServices(keys, members, scheduler, telemetry.metrics());
            parts.push(services::close);
            var pages = new ProxyPages(services.health(), members, dialer, telemetry.exposition(), environment);
            parts.push(pages::close);
            this.server = new ProxyServer(clients, services.all(), pages, environment, telemetry.metrics());
            parts.push(server::close);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private List<String> logIfChanged(List<String> endpoints) {
        var before = synced;
        synced = Set.copyOf(endpoints);
        if (!synced.equals(before)) {
            LOG.atInfo().addKeyValue("endpoints", endpoints).log("the endpoints of the cluster have changed");
        }
        return endpoints;
    }

    /** Returns the addresses for clients. */
    List<SocketAddress> addresses() {
        return server.addresses();
    }

    /** Ends the calls of all clients, and removes this proxy from the registry. Idempotent. */
    @Override
    public void close() {
        for (var part = parts.poll(); part != null; part = parts.poll()) {
            part.run();
        }
    }
}
