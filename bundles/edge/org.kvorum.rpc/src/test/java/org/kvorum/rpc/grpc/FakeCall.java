// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.grpc;

import java.net.SocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Cancellable;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.rpc.call.LongAnswers;
import org.kvorum.rpc.call.MemberGate;
import org.kvorum.rpc.call.Mounts;
import org.kvorum.rpc.call.SlowCalls;
import org.kvorum.rpc.fake.FakeMember;
import org.kvorum.rpc.http2.CallEvents;
import org.kvorum.rpc.http2.Exchange;

/** The transport's side of a call. Records the requests to it, and has configurable answers. */
final class FakeCall implements Exchange {
    final List<RpcException> ends = new ArrayList<>();
    int requested;
    boolean ready = true;
    boolean inProcess;
    private String method = "";

    /** Starts a call of the method. It is logged if it takes longer than {@code slow}. */
    CallEvents begin(String service, RpcMethod called, Duration slow) {
        var mounts = new Mounts(Metrics.none());
        mounts.mount(new One(service, called));
        var member = new FakeMember();
        var gate = new MemberGate(member, Metrics.none(), new NoLoop(), Duration.ofSeconds(1));
        var slowCalls = new SlowCalls(slow, InstantSource.fixed(Instant.EPOCH), () -> 0);
        method = service + "/" + called.name();
        return new GrpcMethods(mounts, gate, slowCalls, new LongAnswers(1 << 20), System::nanoTime).open(this);
    }

    @Override
    public String method() {
        return method;
    }

    @Override
    public @Nullable String header(String name) {
        return null;
    }

    @Override
    public boolean isInProcess() {
        return inProcess;
    }

    @Override
    public @Nullable SocketAddress remoteAddress() {
        return null;
    }

    @Override
    public @Nullable String certificateUser() {
        return null;
    }

    @Override
    public void request(int messages) {
        requested += messages;
    }

    @Override
    public boolean isReady() {
        return ready;
    }

    @Override
    public void readyBytes(int limit) {}

    @Override
    public void send(Bytes message) {}

    @Override
    public void answer(Bytes message) {}

    @Override
    public void begin(int length) {}

    @Override
    public void part(Bytes content) {}

    @Override
    public void end(StatusCode code, String text) {
        ends.add(new RpcException(code, text));
    }

    private record One(String name, RpcMethod method) implements RpcService {
        @Override
        public List<RpcMethod> methods() {
            return List.of(method);
        }
    }

    /** Ignores all tasks. */
    private static final class NoLoop implements EventLoop {
        @Override
        public boolean inLoop() {
            return false;
        }

        @Override
        public void execute(Runnable task) {}

        @Override
        public Cancellable schedule(Duration delay, Runnable task) {
            return () -> {};
        }

        @Override
        public void close() {}
    }
}
