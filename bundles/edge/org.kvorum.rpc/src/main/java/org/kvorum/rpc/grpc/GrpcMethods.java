// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.grpc;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.kvorum.api.env.Ticker;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.StreamHandler;
import org.kvorum.rpc.call.CallGate;
import org.kvorum.rpc.call.LongAnswers;
import org.kvorum.rpc.call.MountedMethod;
import org.kvorum.rpc.call.Mounts;
import org.kvorum.rpc.call.SlowCalls;
import org.kvorum.rpc.http2.CallEvents;
import org.kvorum.rpc.http2.CallHandler;
import org.kvorum.rpc.http2.Exchange;
import org.kvorum.rpc.http2.Request;

/**
 * Provides the mounted methods to gRPC. Each call looks up its method, so that services can change while the port is
 * open. Thread-safe.
 */
public final class GrpcMethods implements CallHandler {
    private final Mounts mounts;
    private final CallGate gate;
    private final SlowCalls slowCalls;
    private final LongAnswers longAnswers;
    private final Ticker ticker;
    private final Set<StreamCall> streams = ConcurrentHashMap.newKeySet();

    /** Creates the handler. */
    public GrpcMethods(Mounts mounts, CallGate gate, SlowCalls slowCalls, LongAnswers longAnswers, Ticker ticker) {
        this.mounts = mounts;
        this.gate = gate;
        this.slowCalls = slowCalls;
        this.longAnswers = longAnswers;
        this.ticker = ticker;
    }

    @Override
    public CallEvents open(Exchange call) {
        var mounted = mounts.find(call.method());
        if (mounted == null) {
            return refuseUnknown(call);
        }
        var method = mounted.method();
        if (method instanceof RpcMethod.Unary unary) {
            return new UnaryCall(call, mounted, unary, this);
        }
        return method instanceof RpcMethod.ServerStreaming streaming
                ? stream(call, mounted, streaming.handler())
                : stream(call, mounted, ((RpcMethod.Bidirectional) method).handler());
    }

    private StreamCall stream(Exchange call, MountedMethod mounted, StreamHandler handler) {
        var stream = new StreamCall(call, mounted, this);
        stream.open(handler);
        return stream;
    }

    /** Ends all streams with the error. */
    public void abortStreams(RpcException error) {
        streams.forEach(stream -> stream.abort(error));
    }

    CallGate gate() {
        return gate;
    }

    SlowCalls slowCalls() {
        return slowCalls;
    }

    LongAnswers longAnswers() {
        return longAnswers;
    }

    long warningNanos() {
        return slowCalls.thresholdNanos();
    }

    long nanos() {
        return ticker.nanos();
    }

    void opened(StreamCall stream) {
        streams.add(stream);
    }

    void closed(StreamCall stream) {
        streams.remove(stream);
    }

    /** Ends a call with the error text of grpc-go. */
    private CallEvents refuseUnknown(Exchange call) {
        var name = call.method();
        int slash = name.lastIndexOf('/');
        var service = slash < 0 ? "" : name.substring(0, slash);
        call.end(
                StatusCode.UNIMPLEMENTED,
                mounts.hasService(service)
                        ? "unknown method " + name.substring(slash + 1) + " for service " + service
                        : "unknown service " + service);
        return Ignored.EVENTS;
    }

    /** The events of a call that has ended already. */
    private enum Ignored implements CallEvents {
        EVENTS;

        @Override
        public void onMessage(Request message) {}

        @Override
        public void onHalfClose() {}

        @Override
        public void onCancel() {}

        @Override
        public void onComplete() {}

        @Override
        public void onReady() {}
    }
}
