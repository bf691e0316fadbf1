// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.call.CallTransport;
import org.kvorum.http.call.InboundMessage;

/** A unary call. Its events arrive on the event loop of the connection; any thread may reply. */
final class UnaryCall extends GrpcCall implements UnaryReply {
    /** The most bytes of a long response that may wait in the transport. */
    private static final int READY_BYTES = 512 * 1024;

    /** A shorter response is sent in one piece if there is enough memory, because that is faster. */
    private static final int WHOLE_BYTES_MAX = 1 << 20;

    private final RpcMethod.Unary method;
    private @Nullable Bytes request;

    /** The client. It is identified only once, because that may mean to verify a signature. */
    private @Nullable Caller caller;

    /** Whether the request was rejected already, so that no handler may respond to it; event loop only. */
    private boolean refused;

    /** Whether the request is passed on; event loop only. */
    private boolean begun;

    UnaryCall(CallTransport call, MountedMethod mounted, RpcMethod.Unary method, GrpcMethods methods) {
        super(call, mounted, methods);
        this.method = method;
        start();
        // Request two messages, to detect a client that sends more than one.
        call.request(2);
    }

    @Override
    public void onMessage(InboundMessage received) {
        received(received.message().length());
        var refusal = request == null ? received.refusal() : secondRequest();
        if (refusal != null && !refused) {
            refused = true;
            fail(refusal);
        }
        request = received.message();
    }

    @Override
    public void onHalfClose() {
        if (refused) {
            return;
        }
        var message = request;
        if (message == null) {
            fail(noRequest());
            return;
        }
        begun = true;
        handle(method, message, this);
    }

    @Override
    public Caller caller() {
        var known = caller;
        if (known == null) {
            known = super.caller();
            caller = known;
        }
        return known;
    }

    @Override
    public void onCancel() {
        countOutcome(StatusCode.CANCELED);
        if (begun && request != null) {
            abandon(decodedBytes(request));
        }
        cancel();
    }

    @Override
    public void send(Bytes response) {
        counted.responded(response.length());
        counted.end();
        call.respond(response);
        mounted.metrics().sent(response.length());
        ended(null, response.length());
    }

    @Override
    public void send(LargeMessage message) {
        var response = charge(message, Math.min(Integer.MAX_VALUE, call.responseBytesMax()), this);
        if (response == null) {
            return;
        }
        var memory = call.memory();
        long length = response.length();
        var output = memory == null ? null : memory.output();
        if (length <= WHOLE_BYTES_MAX
                && (output == null || (output.hasRoom(length, false) && !output.prefersPieces(length)))) {
            sendWhole(response);
        } else if (call.isInProcess()) {
            methods.largeResponses.execute(counted.owner(), () -> sendWhole(response));
        } else {
            sendPaced(response);
        }
    }

    private void sendPaced(LargeMessage response) {
        int length = Math.toIntExact(response.length());
        call.readyBytes(READY_BYTES);
        var pieces = new PacedMessage(
                methods.largeResponses,
                response,
                this,
                call::isReady,
                (remaining, bytes) -> writePiece(response, remaining, bytes),
                error -> {
                    if (error == null) {
                        call.end(StatusCode.OK, "");
                        mounted.metrics().sent(length);
                        ended(null, length);
                    } else {
                        fail(error);
                    }
                });
        pieces.startSplitting();
    }

    private void sendWhole(LargeMessage response) {
        int length = Math.toIntExact(response.length());
        try {
            if (call.isInProcess()) {
                // A client in the same process receives the message as one object.
                call.respond(response.gather());
            } else {
                call.send(methods.largeResponses.buffers.read(List.of(response)).get(0));
                call.end(StatusCode.OK, "");
            }
        } catch (RuntimeException e) {
            fail(RpcException.of(e));
            return;
        }
        mounted.metrics().sent(length);
        ended(null, length);
    }

    @Override
    public void onComplete() {}

    @Override
    public void onReady() {
        resume();
    }

    @Override
    public void fail(RpcException failure) {
        var error = outcomeOf(failure);
        logDefect(error);
        counted.end();
        call.end(error.code(), error.text());
        // go-grpc-middleware counts an error as a message
        mounted.metrics().sent(0);
        ended(error, 0);
    }

    private void ended(@Nullable RpcException error, int responseBytes) {
        long nanos = handled(error == null ? StatusCode.OK : error.code());
        release();
        interceptor.answered(mounted, this, nanos, request == null ? Bytes.EMPTY : request, responseBytes);
    }
}
