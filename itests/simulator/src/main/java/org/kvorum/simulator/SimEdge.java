// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.time.Duration;
import java.util.function.Consumer;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.http.grpc.GrpcMethods;
import org.kvorum.http.grpc.LargeMessageSender;
import org.kvorum.http.grpc.Mounts;
import org.kvorum.rpc.LocalChannel;
import org.kvorum.rpc.call.MemberGate;
import org.kvorum.rpc.call.SlowCalls;
import org.kvorum.rpc.service.InspectionService;
import org.kvorum.rpc.service.KvService;
import org.kvorum.rpc.service.LeaseService;
import org.kvorum.rpc.service.WatchRpcService;
import org.kvorum.rpc.service.WatchTimes;

/** The client port of one process: the production services and interceptors, without a socket. */
final class SimEdge {
    private static final int TXN_OPS_MAX = 128;
    private static final int REQUEST_BYTES_MAX = 3 << 19;

    final EventLoop loop;
    final RpcChannel channel;
    private final Machine machine;
    private final int incarnation;

    SimEdge(Machine machine, KvorumMember member, Consumer<Throwable> broken) {
        this.machine = machine;
        this.incarnation = machine.incarnation();
        var environment = machine.environment();
        var metrics = Metrics.none();
        this.loop = environment.newEventLoop("client-edge", failure -> {
            if (!machine.mayFail()) {
                broken.accept(failure);
            }
        });
        var mounts = new Mounts(metrics, "");
        mounts.mount(new KvService(member, TXN_OPS_MAX, REQUEST_BYTES_MAX, environment.failPoints()));
        mounts.mount(
                new WatchRpcService(member, new WatchTimes(metrics, environment.ticker()), environment.failPoints()));
        mounts.mount(new LeaseService(member, environment.random(), environment.memory()));
        mounts.mount(new InspectionService(member, environment.clock(), 1));
        var slowCalls = new SlowCalls(Duration.ofHours(1), environment.clock(), environment.ticker());
        var gate = new MemberGate(member, metrics, slowCalls, loop, Duration.ofSeconds(1));
        this.channel = new LocalChannel(
                new GrpcMethods(
                        mounts, gate, new LargeMessageSender(Integer.MAX_VALUE, Runnable::run), environment.ticker()),
                loop,
                Long.MAX_VALUE);
    }

    boolean isRunning() {
        return machine.runs(incarnation);
    }
}
