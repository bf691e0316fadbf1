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
import org.kvorum.api.env.Origin;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.TelemetryFactory;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.net.Balancer;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.client.net.Dialer;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.command.RequestBytes;
import org.kvorum.http.Binding;
import org.kvorum.http.EventLoops;
import org.kvorum.http.HttpServer;
import org.kvorum.http.ServerOptions;
import org.kvorum.http.grpc.GrpcMethods;
import org.kvorum.http.grpc.Interceptor;
import org.kvorum.http.grpc.LargeMessageSender;
import org.kvorum.http.grpc.MountedMethod;
import org.kvorum.http.grpc.Mounts;
import org.kvorum.http.web.HttpBody;
import org.kvorum.http.web.HttpRouter;
import org.kvorum.http.web.Profiles;
import org.kvorum.proxy.common.ClassPathServices;
import org.kvorum.spi.web.WebPages;
import org.kvorum.text.MemberUrl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running proxy: its connections to the cluster, its services, and the server for them. */
final class Proxy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Proxy.class);
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(10);

    /** Closes the open parts; the newest comes first. */
    private final Deque<Runnable> parts = new ConcurrentLinkedDeque<>();

    private final HttpServer server;

    /** The client URLs of the members at the last synchronization. */
    private volatile Set<String> synced = Set.of();

    /**
     * How the proxy reaches the cluster.
     *
     * @param syncInterval how often it fetches the current member list; zero for never
     */
    record Cluster(List<String> endpoints, Duration syncInterval, ConnectionOptions connections) {}

    /**
     * The settings of the server.
     *
     * @param metricsUrls additional URLs for the pages
     * @param profiles whether clients may read profiles of this process
     */
    record Server(MemberUrl url, List<MemberUrl> metricsUrls, ServerOptions options, boolean profiles) {}

    /**
     * Starts a proxy. After an exception, everything is closed again.
     *
     * @throws IOException if a certificate for the cluster is not valid
     * @throws java.io.UncheckedIOException if it cannot listen on an address
     */
    Proxy(Cluster cluster, ProxyServices.Settings keys, Server clients, Environment environment) throws IOException {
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
                members.sync(
                        cluster.syncInterval(),
                        () -> rpc.clientUrls(CallOptions.within(SYNC_TIMEOUT)).thenApply(this::logIfChanged));
            }
            var services = new ProxyServices(keys, members, scheduler, telemetry.metrics());
            parts.push(services::close);
            var pages = new ProxyPages(services.health(), members, dialer, telemetry.exposition(), environment);
            parts.push(pages::close);
            this.server = listen(clients, services.all(), pages, environment, telemetry.metrics());
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Serves the services and the pages to clients. The cluster checks the calls, so all are accepted. */
    private HttpServer listen(
            Server settings, List<RpcService> services, WebPages pages, Environment environment, Metrics metrics) {
        var loops = EventLoops.start(environment.processors());
        parts.push(loops::close);
        var largeResponses = new LargeMessageSender(0);
        parts.push(largeResponses::close);
        var profiling = settings.profiles() ? new Profiles(environment) : null;
        if (profiling != null) {
            parts.push(profiling::close);
        }
        var mounts = new Mounts(metrics, "etcd_network_");
        services.forEach(mounts::mount);
        var interceptor = new Interceptor() {
            @Override
            public long decodedBytes(MountedMethod method, Bytes request) {
                return RequestBytes.of(method.fullName(), request);
            }
        };
        var methods = new GrpcMethods(mounts, interceptor, largeResponses, environment.ticker());
        HttpRouter router = exchange -> {
            if (profiling == null || !Profiles.serves(exchange.path())) {
                return HttpRouter.of(pages).open(exchange);
            }
            profiling.serve(exchange);
            return HttpBody.IGNORED;
        };
        var bindings = List.of(
                new Binding(List.of(settings.url()), methods, router, Origin.CLIENT),
                new Binding(settings.metricsUrls(), null, router, Origin.OPERATION));
        var listening = new HttpServer(bindings, settings.options(), environment, metrics, loops);
        parts.push(listening::close);
        parts.push(() -> methods.abortStreams(settings.options().errors().stopped()));
        parts.push(listening::drain);
        return listening;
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
        return server.clientAddresses();
    }

    /** Ends the calls of all clients, and removes this proxy from the registry. Idempotent. */
    @Override
    public void close() {
        for (var part = parts.poll(); part != null; part = parts.poll()) {
            part.run();
        }
    }
}
