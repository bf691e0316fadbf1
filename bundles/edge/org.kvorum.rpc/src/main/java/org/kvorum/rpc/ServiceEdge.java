// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import java.net.SocketAddress;
import java.util.List;
import org.kvorum.api.env.Environment;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.rpc.ClientEdgeFactory;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.web.WebPages;
import org.kvorum.rpc.call.LongAnswers;
import org.kvorum.rpc.call.Mounts;
import org.kvorum.rpc.call.OpenGate;
import org.kvorum.rpc.call.SlowCalls;
import org.kvorum.rpc.grpc.GrpcMethods;
import org.kvorum.rpc.http.PagesSide;
import org.kvorum.rpc.net.EventLoops;

/** Serves given services and pages, without a member. */
final class ServiceEdge implements ClientEdgeFactory.Edge {
    private final LongAnswers longAnswers = new LongAnswers(0);
    private final GrpcMethods methods;
    private final ClientPorts ports;

    /**
     * Opens the edge. The caller closes the loops.
     *
     * @throws java.io.UncheckedIOException if it cannot listen on an address; everything is closed again then
     */
    ServiceEdge(
            List<RpcService> services,
            WebPages pages,
            EdgeSettings settings,
            Environment environment,
            Metrics metrics,
            EventLoops loops) {
        this.ports = new ClientPorts(settings, environment, metrics, loops);
        var mounts = new Mounts(metrics);
        services.forEach(mounts::mount);
        this.methods = new GrpcMethods(
                mounts,
                new OpenGate(),
                new SlowCalls(settings.warningDuration(), environment.clock(), environment.ticker()),
                longAnswers,
                environment.ticker());
        var http = new PagesSide(pages, ports.profiling(), environment.clock(), ports.memory());
        try {
            ports.open(methods, http, http, http).run();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    @Override
    public List<SocketAddress> addresses() {
        return ports.addresses();
    }

    @Override
    public void close() {
        methods.abortStreams(RpcException.of(ErrorCode.STOPPED));
        ports.close();
        longAnswers.close();
    }
}
