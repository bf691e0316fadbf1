// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import io.netty.buffer.ByteBuf;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.call.CallEvents;
import org.kvorum.http.call.CallTransport;

/** The transport's side of a call. Records the requests to it, and has configurable answers. */
final class FakeCall implements CallTransport {
    final List<RpcException> ends = new ArrayList<>();
    int requested;
    boolean ready = true;
    boolean inProcess;
    private String method = "";

    /** Starts a call of the method. */
    CallEvents begin(String service, RpcMethod called) {
        var mounts = new Mounts(Metrics.none(), "");
        mounts.mount(new One(service, called));
        method = service + "/" + called.name();
        return new GrpcMethods(mounts, new Interceptor() {}, new LargeMessageSender(1 << 20), System::nanoTime)
                .open(this);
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
    public void send(Bytes head, Bytes rest) {}

    @Override
    public void respond(Bytes message) {}

    @Override
    public void begin(int length) {}

    @Override
    public void part(ByteBuf content) {
        content.release();
    }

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
}
