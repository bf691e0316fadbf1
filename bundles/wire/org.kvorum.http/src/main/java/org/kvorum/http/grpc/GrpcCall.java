// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.util.Optional;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.call.CallEvents;
import org.kvorum.http.call.CallTransport;
import org.kvorum.sockets.AddressText;

/**
 * The common part of unary calls and streams. One object is the listener, the context and the reply of a call, to avoid
 * allocations: calls are frequent and short.
 */
abstract sealed class GrpcCall extends CallContext implements CallEvents permits UnaryCall, StreamCall {
    final CallTransport call;
    final GrpcMethods methods;
    private final long startNanos;

    GrpcCall(CallTransport call, MountedMethod mounted, GrpcMethods methods) {
        super(mounted, methods.interceptor, call.memory(), 1, call.certificateUser(), () -> address(call));
        this.call = call;
        this.methods = methods;
        this.startNanos = methods.nanos();
    }

    private static String address(CallTransport call) {
        var address = call.remoteAddress();
        return address == null ? "" : AddressText.of(address);
    }

    @Override
    public Optional<String> metadata(String name) {
        return Optional.ofNullable(call.header(name));
    }

    /** A call without a socket comes from a bundle in the same process; it may still present a token. */
    @Override
    public Caller caller() {
        var represented = call.onBehalfOf();
        if (represented != null) {
            return represented.in(counted);
        }
        var caller = identify();
        return (!call.isInProcess() || caller.kind() != Caller.Kind.UNKNOWN ? caller : Caller.process()).in(counted);
    }

    @Override
    public long decodedBytes(Bytes message) {
        return interceptor.decodedBytes(mounted, message);
    }

    /** See {@link PacedMessage.Writer}. */
    final int writePiece(LargeMessage message, long remaining, int bytesMax) {
        if (remaining == message.length()) {
            call.begin(Math.toIntExact(remaining));
        }
        var piece = methods.largeResponses.buffers.next(message, bytesMax);
        int bytes = piece.readableBytes();
        call.part(piece);
        return bytes;
    }

    /** Counts the end of the call. Returns its duration in nanoseconds. */
    final long handled(StatusCode code) {
        long nanos = methods.nanos() - startNanos;
        countOutcome(code);
        mounted.metrics().took(nanos);
        return nanos;
    }

    static RpcException secondRequest() {
        return new RpcException(StatusCode.INTERNAL, "grpc: received more than one request message");
    }

    static RpcException noRequest() {
        return new RpcException(StatusCode.INTERNAL, "grpc: received no request message before the end of the stream");
    }
}
