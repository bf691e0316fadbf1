// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.net.SocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.Origin;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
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
import org.kvorum.spi.web.WebPages;
import org.kvorum.text.MemberUrl;

/** Serves the services and the pages of a proxy to clients. The cluster checks the calls, so all are accepted. */
final class ProxyServer implements AutoCloseable {
    private final Settings settings;
    private final EventLoops loops;
    private final LargeMessageSender largeResponses;
    private final GrpcMethods methods;
    private final @Nullable Profiles profiles;
    private final HttpServer server;

    /**
     * The settings of the server.
     *
     * @param metricsUrls additional URLs for the pages
     * @param profiles whether clients may read profiles of this process
     */
    record Settings(MemberUrl url, List<MemberUrl> metricsUrls, ServerOptions options, boolean profiles) {}

    /**
     * Starts to listen.
     *
     * @throws java.io.UncheckedIOException if a file or an address is not available
     */
    ProxyServer(
            Settings settings, List<RpcService> services, WebPages pages, Environment environment, Metrics metrics) {
        this.settings = settings;
        this.loops = EventLoops.start(environment.processors());
        this.largeResponses = new LargeMessageSender(0, settings.options().errors());
        var profiling = settings.profiles() ? new Profiles(environment) : null;
        this.profiles = profiling;
        var mounts = new Mounts(metrics, "etcd_network_");
        services.forEach(mounts::mount);
        var interceptor = new Interceptor() {
            @Override
            public long decodedBytes(MountedMethod method, Bytes request) {
                return RequestBytes.of(method.fullName(), request);
            }
        };
        this.methods = new GrpcMethods(mounts, interceptor, largeResponses, environment.ticker());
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
        try {
            this.server = new HttpServer(bindings, settings.options(), environment, metrics, loops);
        } catch (RuntimeException e) {
            closeThreads();
            throw e;
        }
    }

    /** Returns the addresses for clients. */
    List<SocketAddress> addresses() {
        return server.clientAddresses();
    }

    @Override
    public void close() {
        methods.abortStreams(settings.options().errors().stopped());
        server.close();
        closeThreads();
    }

    private void closeThreads() {
        if (profiles != null) {
            profiles.close();
        }
        largeResponses.close();
        loops.close();
    }
}
