// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.concurrent.Ticker;
import org.kvorum.http.call.CallEvents;
import org.kvorum.http.call.CallHandler;
import org.kvorum.http.call.CallTransport;
import org.kvorum.http.call.InboundMessage;

/**
 * Provides the mounted methods to gRPC. Each call looks up its method, so that services can change while the port is
 * open. Thread-safe.
 */
public final class GrpcMethods implements CallHandler {
    private final Mounts mounts;
    final Interceptor interceptor;
    final LargeMessageSender largeResponses;
    private final Ticker ticker;
    private final Set<StreamCall> streams = ConcurrentHashMap.newKeySet();

    /** Creates the handler. The caller closes {@code largeResponses}. */
    public GrpcMethods(Mounts mounts, Interceptor interceptor, LargeMessageSender largeResponses, Ticker ticker) {
        this.mounts = mounts;
        this.interceptor = interceptor;
        this.largeResponses = largeResponses;
        this.ticker = ticker;
    }

    @Override
    public CallEvents open(CallTransport call) {
        var mounted = mounts.find(call.method());
        if (mounted == null) {
            return refuseUnknown(call);
        }
        if (mounted.method() instanceof RpcMethod.Unary unary) {
            return new UnaryCall(call, mounted, unary, this);
        }
        var stream = new StreamCall(call, mounted, this);
        stream.open();
        return stream;
    }

    /** Ends all streams with the error. */
    public void abortStreams(RpcException error) {
        streams.forEach(stream -> stream.abort(error));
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

    /** Ends a call with the error message of grpc-go. */
    private CallEvents refuseUnknown(CallTransport call) {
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
        public void onMessage(InboundMessage message) {}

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
