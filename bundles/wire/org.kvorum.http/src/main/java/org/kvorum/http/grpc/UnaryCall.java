// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.io.IOException;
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
final class UnaryCall extends GrpcCall implements UnaryReply, LargeMessageSender.Sink {
    /** The most bytes of a long response that may wait in the transport. */
    private static final int READY_BYTES = 512 * 1024;

    private final RpcMethod.Unary method;
    private @Nullable Bytes request;

    /** The client. It is identified only once, because that may mean to verify a signature. */
    private @Nullable Caller caller;

    /** The backpressure of a streamed response; {@code null} if it is sent in one piece. */
    private volatile @Nullable Backpressure paced;

    /** Releases the memory that was reserved for the response. */
    private volatile @Nullable Runnable whenSent;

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
        mounted.metrics().received(received.message().length());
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
    public String owner() {
        return counted.owner();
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
    public void sendOrRepeat(Bytes response, Runnable repeat) {
        // A call that waits for its client must not hold a limit that other clients share.
        var receipt = counted.receipt();
        if (receipt != null) {
            receipt.release();
        }
        call.respondOrRepeat(response.length(), () -> send(response), () -> {
            // The token may have expired meanwhile.
            caller = null;
            repeat.run();
        });
    }

    @Override
    public void send(LargeMessage message) {
        var response = charge(message, this);
        if (response == null) {
            return;
        }
        var answers = methods.largeResponses;
        long length = response.length();
        if (length > LargeMessageSender.WHOLE_BYTES_MAX || !answers.reserve(length)) {
            answers.stream(response, this);
            return;
        }
        Runnable free = () -> answers.free(length);
        whenSent = free;
        onCancel(free);
        sendWhole(response);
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
    public void onComplete() {
        var free = whenSent;
        if (free != null) {
            free.run();
        }
    }

    @Override
    public void onReady() {
        var waiting = paced;
        if (waiting != null) {
            waiting.wake();
        }
    }

    @Override
    public void stream(LargeMessage response) {
        if (call.responseBytesMax() < response.length()) {
            response.release();
            fail(new RpcException(
                    StatusCode.RESOURCE_EXHAUSTED,
                    "trying to send message larger than max (" + response.length() + " vs. " + call.responseBytesMax()
                            + ")"));
            return;
        }
        if (call.isInProcess()) {
            sendWhole(response);
            return;
        }
        var backpressure = methods.largeResponses.backpressure(call::isReady, this);
        paced = backpressure;
        call.readyBytes(READY_BYTES);
        int length = Math.toIntExact(response.length());
        RpcException error = null;
        try {
            write(response, backpressure);
            call.end(StatusCode.OK, "");
            mounted.metrics().sent(length);
        } catch (IOException | RuntimeException e) {
            error = outcomeOf(RpcException.of(e));
            logDefect(error);
            call.end(error.code(), error.text());
        }
        ended(error, length);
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
