// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.env.Origin;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.ClientConnections;
import org.kvorum.api.rpc.ClientEdgeFactory;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.SlowRequests;
import org.kvorum.api.telemetry.Exposition;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.http.Binding;
import org.kvorum.http.EventLoops;
import org.kvorum.http.HttpServer;
import org.kvorum.http.call.GrpcLimits;
import org.kvorum.http.grpc.GrpcMethods;
import org.kvorum.http.grpc.LargeMessageSender;
import org.kvorum.http.grpc.Mounts;
import org.kvorum.http.web.HttpRouter;
import org.kvorum.http.web.Profiles;
import org.kvorum.rpc.call.MemberGate;
import org.kvorum.rpc.call.SlowCalls;
import org.kvorum.rpc.endpoints.HttpEndpoints;
import org.kvorum.rpc.endpoints.PageMounts;
import org.kvorum.rpc.gateway.JsonGateway;
import org.kvorum.rpc.service.AuthService;
import org.kvorum.rpc.service.ClusterService;
import org.kvorum.rpc.service.HealthService;
import org.kvorum.rpc.service.InspectionService;
import org.kvorum.rpc.service.KvService;
import org.kvorum.rpc.service.LeaseService;
import org.kvorum.rpc.service.MaintenanceService;
import org.kvorum.rpc.service.WatchRpcService;
import org.kvorum.rpc.service.WatchTimes;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.sockets.AddressText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the clients of one member: its services, and the listeners for them. */
final class ClientEdge implements ClientEdgeFactory.Edge {
    private static final Logger LOG = LoggerFactory.getLogger(ClientEdge.class);

    /** The beginning of the names of the counters of bytes. */
    static final String TRAFFIC_PREFIX = "etcd_network_";

    private final EventLoop loop;

    /** Makes the metrics page. It has no other work, so that a scrape waits for nothing. */
    private final EventLoop scrapes;

    private final CompletableFuture<Void> ready;
    private final LargeMessageSender largeResponses;
    private final MemberGate gate;
    private final GrpcMethods methods;
    private final @Nullable Profiles profiles;
    private final HttpServer server;
    private final SlowCalls slowCalls;
    private final LocalChannel localChannel;
    private volatile boolean stopping;

    /**
     * Opens the edge. The caller closes the loops.
     *
     * @throws java.io.UncheckedIOException if it cannot listen on an address; everything is closed again then
     */
    ClientEdge(
            KvorumMember member,
            MemberSettings settings,
            Environment environment,
            Metrics metrics,
            Exposition exposition,
            Mounts mounts,
            PageMounts pages,
            EventLoops loops,
            Supplier<List<String>> missingServices) {
        var options = ClientPortOptions.of(settings);
        int messageBytesMax = options.limits().messageBytesMax();
        this.largeResponses = new LargeMessageSender(environment.memory().part(Share.LARGE_RESPONSES));
        this.profiles = settings.get(Setting.ENABLE_PPROF) ? new Profiles(environment) : null;
        this.loop = environment.newEventLoop("client-edge", failure -> LOG.error("the client port failed", failure));
        this.scrapes =
                environment.newEventLoop("metrics-page", failure -> LOG.error("the metrics endpoint failed", failure));
        this.slowCalls = new SlowCalls(
                settings.get(Setting.WARNING_UNARY_REQUEST_DURATION), environment.clock(), environment.ticker());
        this.gate = new MemberGate(
                member, metrics, slowCalls, loop, Duration.ofMillis(settings.get(Setting.ELECTION_TIMEOUT)));
        this.methods = new GrpcMethods(mounts, gate, largeResponses, environment.ticker());
        this.localChannel = new LocalChannel(methods, loop, environment.memory().wholeResponseBytes());
        if (settings.get(Setting.METRICS).equals("extensive")) {
            mounts.timeCalls();
        }
        services(member, settings, environment, metrics).forEach(mounts::mount);
        var http = new HttpEndpoints(
                member,
                metrics,
                exposition,
                () -> new JsonGateway(mounts, gate, largeResponses, messageBytesMax, environment.ticker()),
                new HttpEndpoints.Options(
                        settings.get(Setting.ENABLE_GRPC_GATEWAY),
                        settings.get(Setting.CORS),
                        settings.get(Setting.HOST_WHITELIST),
                        options.security().clientCertificates(),
                        pages,
                        profiles,
                        scrapes,
                        missingServices));
        try {
            this.server =
                    new HttpServer(bindings(settings, http, member.joined()), options, environment, metrics, loops);
        } catch (RuntimeException e) {
            endCalls();
            closeThreads();
            throw e;
        }
        for (var listener : server.listeners(Origin.OPERATION)) {
            LOG.atInfo().addKeyValue("address", listener.url().text()).log("serving metrics");
        }
        // Scripts wait for these lines, so write them only when the listeners are open.
        Runnable report = () -> server.listeners(Origin.CLIENT).forEach(listener -> logServed(listener, settings));
        var joined = member.joined();
        this.ready = joined.isDone() ? joined.thenRun(report) : joined.thenRunAsync(report, loop);
    }

    private List<Binding> bindings(MemberSettings settings, HttpEndpoints http, CompletableFuture<Void> joined) {
        HttpRouter besideGrpc =
                settings.get(Setting.LISTEN_CLIENT_HTTP_URLS).isEmpty() ? http::forClients : HttpEndpoints::none;
        return List.of(
                new Binding(
                        ClientPortOptions.urls(settings, Setting.LISTEN_CLIENT_URLS),
                        methods,
                        besideGrpc,
                        Origin.CLIENT,
                        joined),
                new Binding(
                        ClientPortOptions.urls(settings, Setting.LISTEN_CLIENT_HTTP_URLS),
                        null,
                        http::forClients,
                        Origin.CLIENT),
                new Binding(
                        ClientPortOptions.urls(settings, Setting.LISTEN_METRICS_URLS),
                        null,
                        http::forMetrics,
                        Origin.OPERATION));
    }

    private static void logServed(HttpServer.Listener listener, MemberSettings settings) {
        var withGrpc = settings.get(Setting.LISTEN_CLIENT_HTTP_URLS).isEmpty() ? "grpc+http" : "grpc";
        var traffic = listener.binding().calls() == null ? "http" : withGrpc;
        LOG.info("ready to serve client requests");
        for (var address : listener.addresses()) {
            LOG.atInfo()
                    .addKeyValue("traffic", traffic)
                    .addKeyValue("address", AddressText.of(address))
                    .log(
                            listener.url().secure()
                                    ? "serving client traffic securely"
                                    : "serving client traffic insecurely; this is strongly discouraged!");
        }
    }

    @Override
    public List<SocketAddress> addresses() {
        return server.clientAddresses();
    }

    /** Completes when the member has joined its cluster, so that clients are served; on a thread that may block. */
    CompletableFuture<Void> ready() {
        return ready;
    }

    /** Returns the connections of clients. */
    ClientConnections connections() {
        return server.connections();
    }

    /** Returns the slow requests. */
    SlowRequests slowRequests() {
        return slowCalls;
    }

    /** Returns a channel to the same services without a socket. */
    LocalChannel localChannel() {
        return localChannel;
    }

    /** Applies the settings that can change at run time. */
    void reconfigure(MemberSettings settings) {
        slowCalls.threshold(settings.get(Setting.WARNING_UNARY_REQUEST_DURATION));
    }

    @Override
    public void close() {
        stopping = true;
        server.drain();
        endCalls();
        server.close();
        closeThreads();
    }

    private void endCalls() {
        localChannel.close();
        gate.close();
    }

    private void closeThreads() {
        if (profiles != null) {
            profiles.close();
        }
        largeResponses.close();
        loop.close();
        scrapes.close();
    }

    private List<RpcService> services(
            KvorumMember member, MemberSettings settings, Environment environment, Metrics metrics) {
        int txnOpsMax = (int) Math.min(settings.get(Setting.MAX_TXN_OPS), Integer.MAX_VALUE);
        int requestBytesMax =
                GrpcLimits.withOverhead(settings.get(Setting.MAX_REQUEST_BYTES)) - GrpcLimits.OVERHEAD_BYTES;
        return List.of(
                new KvService(member, txnOpsMax, requestBytesMax, environment.failPoints()),
                new WatchRpcService(member, new WatchTimes(metrics, environment.ticker()), environment.failPoints()),
                new LeaseService(member, environment.random(), environment.memory()),
                new ClusterService(member),
                new MaintenanceService(member),
                new InspectionService(member, environment.clock(), settings.get(Setting.MAX_LEARNERS)),
                new AuthService(member, () -> stopping),
                new HealthService(() -> member.fault().isEmpty(), loop));
    }
}
