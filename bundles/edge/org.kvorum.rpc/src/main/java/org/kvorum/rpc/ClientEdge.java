// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.member.Member;
import org.kvorum.api.rpc.ClientEdgeFactory;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.SlowRequests;
import org.kvorum.api.telemetry.Exposition;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.rpc.call.LongAnswers;
import org.kvorum.rpc.call.MemberGate;
import org.kvorum.rpc.call.Mounts;
import org.kvorum.rpc.call.SlowCalls;
import org.kvorum.rpc.grpc.GrpcMethods;
import org.kvorum.rpc.http.HttpEndpoints;
import org.kvorum.rpc.http.PageMounts;
import org.kvorum.rpc.net.EventLoops;
import org.kvorum.rpc.service.AuthService;
import org.kvorum.rpc.service.ClusterService;
import org.kvorum.rpc.service.HealthService;
import org.kvorum.rpc.service.KvService;
import org.kvorum.rpc.service.LeaseService;
import org.kvorum.rpc.service.MaintenanceService;
import org.kvorum.rpc.service.WatchService;
import org.kvorum.rpc.service.WatchTimes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the clients of one member: its services, and the listeners for them. */
final class ClientEdge implements ClientEdgeFactory.Edge {
    private static final Logger LOG = LoggerFactory.getLogger(ClientEdge.class);

    private final EventLoop loop;

    /** Makes the metrics page. It has no other work, so that a scrape waits for nothing. */
    private final EventLoop scrapes;

    private final CompletableFuture<Void> ready;
    private final LongAnswers longAnswers;
    private final MemberGate gate;
    private final GrpcMethods methods;
    private final ClientPorts ports;
    private final SlowCalls slowCalls;
    private final LocalChannel localChannel;

    /**
     * Opens the edge. The caller closes the loops.
     *
     * @throws java.io.UncheckedIOException if it cannot listen on an address; everything is closed again then
     */
    ClientEdge(
            Member member,
            EdgeSettings settings,
            Environment environment,
            Metrics metrics,
            Exposition exposition,
            Mounts mounts,
            PageMounts pages,
            EventLoops loops) {
        this.longAnswers = new LongAnswers(environment.memory().part(Share.LONG_ANSWERS));
        this.ports = new ClientPorts(settings, environment, metrics, loops);
        this.loop = environment.newEventLoop("client-edge", failure -> LOG.error("client edge failed", failure));
        this.scrapes = environment.newEventLoop("metrics-page", failure -> LOG.error("metrics page failed", failure));
        this.gate = new MemberGate(member, metrics, loop, settings.electionTimeout());
        this.slowCalls = new SlowCalls(settings.warningDuration(), environment.clock(), environment.ticker());
        this.methods = new GrpcMethods(mounts, gate, slowCalls, longAnswers, environment.ticker());
        this.localChannel = new LocalChannel(methods);
        if (settings.timesCalls()) {
            mounts.timeCalls();
        }
        services(member, settings, environment, metrics).forEach(mounts::mount);
        try {
            var http = new HttpEndpoints(
                    member,
                    metrics,
                    exposition,
                    mounts,
                    gate,
                    longAnswers,
                    new HttpEndpoints.Options(
                            Member.ETCD_VERSION,
                            settings.gateway(),
                            settings.messageBytesMax(),
                            settings.cors(),
                            settings.hostWhitelist(),
                            pages,
                            settings.security().clientCertificates(),
                            ports.profiling(),
                            scrapes,
                            environment.clock(),
                            ports.memory()));
            var report = ports.open(methods, http.forClients(), http.forMetrics(), http.nothing());
            var joined = member.joined();
            this.ready = joined.isDone() ? joined.thenRun(report) : joined.thenRunAsync(report, loop);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    @Override
    public List<SocketAddress> addresses() {
        return ports.addresses();
    }

    /** Completes when the member has joined its cluster, so that clients are served; on a thread that may block. */
    CompletableFuture<Void> ready() {
        return ready;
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
    void reconfigure(EdgeSettings settings) {
        slowCalls.threshold(settings.warningDuration());
    }

    @Override
    public void close() {
        localChannel.close();
        gate.close();
        methods.abortStreams(RpcException.of(ErrorCode.STOPPED));
        // The answers that are being sent have some time to arrive.
        ports.close();
        longAnswers.close();
        loop.close();
        scrapes.close();
    }

    private List<RpcService> services(Member member, EdgeSettings settings, Environment environment, Metrics metrics) {
        return List.of(
                new KvService(member, settings.txnOpsMax(), settings.requestBytesMax()),
                new WatchService(member, new WatchTimes(metrics, environment.ticker())),
                new LeaseService(member, environment.random()),
                new ClusterService(member),
                new MaintenanceService(member, Member.ETCD_VERSION),
                new AuthService(member),
                new HealthService(() -> member.fault().isEmpty(), loop));
    }
}
