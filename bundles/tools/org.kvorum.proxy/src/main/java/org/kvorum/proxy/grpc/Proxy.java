// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Access;
import org.kvorum.api.env.Environment;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.api.telemetry.TelemetryFactory;
import org.kvorum.bytes.Bytes;
import org.kvorum.ctl.ChannelSettings;
import org.kvorum.proto.etcdserverpb.AuthGrpc;
import org.kvorum.proto.etcdserverpb.ClusterGrpc;
import org.kvorum.proto.etcdserverpb.KVGrpc;
import org.kvorum.proto.etcdserverpb.LeaseGrpc;
import org.kvorum.proto.etcdserverpb.MaintenanceGrpc;
import org.kvorum.proto.etcdserverpb.MemberListRequest;
import org.kvorum.proto.etcdserverpb.MemberListResponse;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchGrpc;
import org.kvorum.proto.etcdserverpb.WatchResponse;
import org.kvorum.proto.v3electionpb.ElectionGrpc;
import org.kvorum.proto.v3lockpb.LockGrpc;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running proxy: serves all services of etcd, and forwards their calls. */
final class Proxy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Proxy.class);
    private static final Method MEMBER_LIST = Method.of(ClusterGrpc.getMemberListMethod());

    private final Settings settings;
    private final EventLoopGroup loops;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("proxy-timer", true));
    private final ExecutorService blocking =
            Executors.newCachedThreadPool(new DefaultThreadFactory("proxy-pages", true));
    private final Upstream upstream;
    private final ClusterWatches clusterWatches;
    private final KvProxy cached;
    private final Calls keys;
    private final WatchProxy watches;
    private final @Nullable Leasing leasing;
    private final @Nullable ProxyRegistry registry;
    private final ProxyServer edge;
    private volatile List<String> endpoints;

    /**
     * The settings of a proxy.
     *
     * @param endpoints the members of the cluster
     * @param endpointsInterval how often the proxy asks the cluster for its current members; 0 for never
     * @param pingsWhenIdle whether connections without calls are checked, too
     * @param name the name of this proxy in the list of members
     * @param advertisedUrl the address of this proxy in the list of members; empty to show the real members
     * @param registryPrefix where proxies register; empty if they do not
     * @param registryTtlSeconds how long the registration of a killed proxy remains
     * @param namespace a prefix for all keys; may be empty
     * @param leasingPrefix where proxies keep leasing keys; empty for no leasing
     * @param ordersReads whether a serializable read must not be older than an earlier answer
     */
    record Settings(
            List<String> endpoints,
            Duration endpointsInterval,
            ChannelSettings connections,
            boolean pingsWhenIdle,
            String name,
            String advertisedUrl,
            String registryPrefix,
            long registryTtlSeconds,
            String namespace,
            String leasingPrefix,
            boolean ordersReads) {
        private ManagedChannel channel(List<String> members, EventLoopGroup loops) {
            return connections
                    .channel(members, loops)
                    .keepAliveWithoutCalls(pingsWhenIdle)
                    // all members share the work
                    .defaultLoadBalancingPolicy("round_robin")
                    .build();
        }
    }

    /**
     * Starts a proxy.
     *
     * @param server the settings of the client edge
     * @throws java.io.UncheckedIOException if it cannot listen on an address
     */
    Proxy(Settings settings, ProxyServer.Settings server) {
        this.settings = settings;
        this.endpoints = settings.endpoints();
        this.loops = new MultiThreadIoEventLoopGroup(
                Runtime.getRuntime().availableProcessors(),
                new DefaultThreadFactory("proxy-cluster", true),
                NioIoHandler.newFactory());
        var environment = load(Environment.class);
        var telemetry = load(TelemetryFactory.class).create(environment);
        var namespace = ByteString.copyFromUtf8(settings.namespace());
        this.upstream = new Upstream(settings.channel(endpoints, loops), new Namespace(namespace));
        this.clusterWatches = new ClusterWatches(upstream, timer);
        this.leasing = settings.leasingPrefix().isEmpty()
                ? null
                : new Leasing(upstream, clusterWatches, timer, ByteString.copyFromUtf8(settings.leasingPrefix()));
        this.cached = new KvProxy(leasing == null ? upstream : leasing, telemetry.metrics());
        this.keys = settings.ordersReads() ? new Ordering(cached) : cached;
        this.watches = new WatchProxy(clusterWatches, telemetry.metrics());
        this.registry = settings.advertisedUrl().isEmpty()
                ? null
                : new ProxyRegistry(
                        upstream,
                        timer,
                        settings.registryPrefix(),
                        settings.registryTtlSeconds(),
                        settings.name(),
                        settings.advertisedUrl());
        var pages = new ProxyPages(
                upstream, this::probe, settings.endpoints(), settings.connections(), telemetry.exposition(), blocking);
        try {
            this.edge = new ProxyServer(server, services(), pages, environment, telemetry.metrics());
        } catch (RuntimeException e) {
            closeCluster();
            throw e;
        }
        if (!settings.endpointsInterval().isZero()) {
            long nanos = settings.endpointsInterval().toNanos();
            var unused = timer.scheduleWithFixedDelay(this::updateEndpoints, nanos, nanos, TimeUnit.NANOSECONDS);
        }
    }

    private static <T> T load(Class<T> port) {
        return ServiceLoader.load(port)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("nothing on the class path implements " + port.getName()));
    }

    /** Returns the addresses for clients. */
    List<SocketAddress> addresses() {
        return edge.addresses();
    }

    private List<RpcService> services() {
        return Stream.of(
                        KVGrpc.getServiceDescriptor(),
                        WatchGrpc.getServiceDescriptor(),
                        LeaseGrpc.getServiceDescriptor(),
                        ClusterGrpc.getServiceDescriptor(),
                        MaintenanceGrpc.getServiceDescriptor(),
                        AuthGrpc.getServiceDescriptor(),
                        LockGrpc.getServiceDescriptor(),
                        ElectionGrpc.getServiceDescriptor())
                .<RpcService>map(service -> new Service(
                        service.getName(),
                        service.getMethods().stream().map(this::method).toList()))
                .toList();
    }

    private record Service(String name, List<RpcMethod> methods) implements RpcService {}

    private RpcMethod method(MethodDescriptor<?, ?> generated) {
        var method = Method.of(generated);
        var name = method.wire().getBareMethodName();
        return switch (generated.getType()) {
            case UNARY -> {
                var calls = calls(method);
                yield new RpcMethod.Unary(
                        name,
                        Access.EVERYBODY,
                        (context, request, reply) ->
                                answer(calls.call(method, Identity.of(context), request), context, reply));
            }
            case SERVER_STREAMING ->
                new RpcMethod.ServerStreaming(
                        name,
                        Access.EVERYBODY,
                        (context, responses) -> upstream.open(method, Identity.of(context), responses));
            default ->
                method.name().equals(Method.WATCH.name())
                        ? new RpcMethod.Bidirectional(name, Access.EVERYBODY, watches::open)
                        : new RpcMethod.Bidirectional(
                                name,
                                Access.EVERYBODY,
                                (context, responses) -> upstream.open(method, Identity.of(context), responses));
        };
    }

    private Calls calls(Method method) {
        return switch (String.valueOf(method.wire().getServiceName())) {
            case KVGrpc.SERVICE_NAME -> keys;
            case AuthGrpc.SERVICE_NAME -> cached::changePermissions;
            case ClusterGrpc.SERVICE_NAME ->
                registry != null && method.name().equals(MEMBER_LIST.name())
                        ? (listing, identity, request) -> registry.members()
                        : upstream;
            default -> upstream;
        };
    }

    private static void answer(CompletableFuture<Bytes> answer, RpcContext context, UnaryReply reply) {
        context.onCancel(() -> answer.cancel(false));
        var unused = answer.whenComplete((response, failure) -> {
            if (failure == null) {
                reply.send(response);
            } else {
                reply.fail(Calls.reason(failure));
            }
        });
    }

    /** Connects to the members that the cluster has now. */
    private void updateEndpoints() {
        var unused = upstream.ask(
                        MEMBER_LIST, MemberListRequest.getDefaultInstance(), MemberListResponse.getDefaultInstance())
                .thenAccept(list -> {
                    var current = list.getMembersList().stream()
                            .filter(member -> !member.getIsLearner())
                            .flatMap(member -> member.getClientURLsList().stream())
                            .sorted()
                            .toList();
                    if (!current.isEmpty() && !current.equals(endpoints)) {
                        endpoints = current;
                        LOG.atInfo().addKeyValue("endpoints", current).log("the members of the cluster have changed");
                        upstream.replace(settings.channel(current, loops));
                    }
                });
    }

    private CompletableFuture<Void> probe() {
        var created = new CompletableFuture<Void>();
        var request = WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .build();
        var watch = clusterWatches.open(Identity.PROXY, request, new ClusterWatches.Receiver() {
            @Override
            public void received(WatchResponse response) {
                created.complete(null);
            }

            @Override
            public void ended(RpcException reason) {
                created.completeExceptionally(reason);
            }
        });
        return created.whenComplete((done, failure) -> watch.close());
    }

    /** Ends the calls of all clients, and removes this proxy from the registry. */
    @Override
    public void close() {
        edge.close();
        closeCluster();
    }

    private void closeCluster() {
        if (registry != null) {
            registry.close();
        }
        if (leasing != null) {
            leasing.close();
        }
        timer.shutdownNow();
        blocking.shutdownNow();
        upstream.close();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
