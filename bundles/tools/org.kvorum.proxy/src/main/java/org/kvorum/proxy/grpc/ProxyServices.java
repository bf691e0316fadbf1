// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.StreamingHandler;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.ChannelSource;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.client.spi.RemoteClient;

/** All services of etcd, as a proxy serves them: from memory where it can, otherwise by the cluster. Thread-safe. */
final class ProxyServices implements AutoCloseable {
    /** The time for the calls with which the proxy keeps its leases and its registration. */
    private static final Duration OWN_TIMEOUT = Duration.ofSeconds(10);

    private final Upstream upstream;
    private final Client client;
    private final ProxyHealthChecks health;
    private final KvProxy cached;
    private final UpstreamCalls keys;
    private final WatchProxy watches;
    private final @Nullable Leasing leasing;
    private final @Nullable ProxyRegistry registry;

    /**
     * The treatment of keys and members.
     *
     * @param namespace a prefix for all keys; may be empty
     * @param leasingPrefix where proxies keep leasing keys; empty for no leasing
     * @param ordersReads whether a serializable read must not be older than an earlier response
     */
    record Settings(String namespace, String leasingPrefix, boolean ordersReads, ProxyRegistry.Settings registry) {}

    /** Creates the services. The scheduler must run one task at a time. The caller closes it, and the channels. */
    ProxyServices(Settings settings, ChannelSource cluster, Scheduler scheduler, Metrics metrics) {
        var namespace = ByteString.copyFromUtf8(settings.namespace());
        var rpc = new RpcClient(
                namespace.isEmpty() ? cluster : new Namespace(namespace, cluster), Credentials.NONE, scheduler);
        this.upstream = new Upstream(rpc);
        this.client = RemoteClient.over(rpc, OWN_TIMEOUT);
        var clusterWatches = new ClusterWatches(upstream, scheduler);
        this.health = new ProxyHealthChecks(upstream, clusterWatches, scheduler);
        var leasingPrefix = Bytes.utf8(settings.leasingPrefix());
        this.leasing = leasingPrefix.isEmpty()
                ? null
                : new Leasing(upstream, client.leases(), clusterWatches, scheduler, leasingPrefix);
        this.cached = new KvProxy(leasing == null ? upstream : leasing, scheduler, metrics);
        this.keys = settings.ordersReads() ? new Ordering(cached) : cached;
        this.watches = new WatchProxy(clusterWatches, metrics);
        this.registry =
                settings.registry().url().isEmpty() ? null : new ProxyRegistry(upstream, client, settings.registry());
    }

    /** Returns the services for a server. */
    List<RpcService> all() {
        return Protobuf.SERVICES.stream()
                .<RpcService>map(service -> new Service(
                        service.getFullName(),
                        service.getMethods().stream().map(this::method).toList()))
                .toList();
    }

    private record Service(String name, List<RpcMethod> methods) implements RpcService {}

    private RpcMethod method(MethodDescriptor descriptor) {
        var method = ApiMethod.find(Protobuf.path(descriptor)).orElseThrow();
        if (descriptor.isServerStreaming()) {
            StreamingHandler handler = (context, responses) -> method.equals(ApiMethod.LEASE_KEEP_ALIVE)
                    ? new CountedRenewals(context, responses, upstream)
                    : open(method, ClientMetadata.of(context), responses);
            return descriptor.isClientStreaming()
                    ? new RpcMethod.Bidirectional(method.name(), MethodAccess.EVERYBODY, handler)
                    : new RpcMethod.ServerStreaming(method.name(), MethodAccess.EVERYBODY, handler);
        }
        var calls = calls(method);
        return new RpcMethod.Unary(
                method.name(),
                MethodAccess.EVERYBODY,
                (context, request, reply) ->
                        respond(calls.call(method, ClientMetadata.of(context), request), context, reply));
    }

    /** Opens a stream of a client. */
    RequestStream open(ApiMethod method, ClientMetadata identity, ResponseStream responses) {
        return method.equals(ApiMethod.WATCH)
                ? watches.open(identity, responses)
                : upstream.open(method, identity, responses);
    }

    /** Returns the handler for the calls of a unary method. */
    UpstreamCalls calls(ApiMethod method) {
        if (method.path().startsWith("etcdserverpb.KV/")) {
            return keys;
        }
        if (method.path().startsWith("etcdserverpb.Auth/")) {
            return cached::changePermissions;
        }
        return registry != null && method.equals(ApiMethod.MEMBER_LIST)
                ? (listing, identity, request) -> registry.members()
                : upstream;
    }

    private static void respond(CompletableFuture<Bytes> result, RpcContext context, UnaryReply reply) {
        context.onCancel(() -> result.cancel(false));
        var _ = result.whenComplete((response, failure) -> {
            if (failure == null) {
                reply.send(response);
            } else {
                reply.fail(Errors.status(failure));
            }
        });
    }

    /** Returns the checks of this proxy's connection to the cluster. */
    ProxyHealthChecks health() {
        return health;
    }

    /** Releases the leases and the registration. Waits at most two seconds for the cluster. */
    @Override
    public void close() {
        if (registry != null) {
            registry.close();
        }
        if (leasing != null) {
            leasing.close();
        }
        client.close();
    }
}
