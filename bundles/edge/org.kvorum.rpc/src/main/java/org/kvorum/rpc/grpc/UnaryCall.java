// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.grpc;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.LongMessage;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.rpc.call.ClientMemory;
import org.kvorum.rpc.call.CountedMessage;
import org.kvorum.rpc.call.LongAnswers;
import org.kvorum.rpc.call.MountedMethod;
import org.kvorum.rpc.call.Room;
import org.kvorum.rpc.http2.Exchange;
import org.kvorum.rpc.http2.Request;
import org.kvorum.sockets.Defects;

/** A unary call. Its events arrive on the event loop of the connection; any thread may reply. */
final class UnaryCall extends GrpcCall implements UnaryReply, LongAnswers.Outlet {
    /** The most bytes of a long answer that may wait in the transport. */
    private static final int READY_BYTES = 512 * 1024;

    private final RpcMethod.Unary method;
    private final long startNanos;
    private @Nullable Bytes request;

    /** The client. It is identified only once, because that may mean to verify a signature. */
    private @Nullable Caller caller;

    /** Wakes up the thread that streams the answer; {@code null} if it is sent in one piece. */
    private volatile @Nullable Room room;

    /** Releases the memory that was reserved for the answer. */
    private volatile @Nullable Runnable whenSent;

    /** Whether the request was refused already, so that no handler may answer it; event loop only. */
    private boolean refused;

    /** Whether the request is passed on; event loop only. */
    private boolean begun;

    UnaryCall(Exchange call, MountedMethod mounted, RpcMethod.Unary method, GrpcMethods methods) {
        super(call, mounted, methods);
        this.method = method;
        this.startNanos = methods.nanos();
        mounted.metrics().started();
        introduce();
        // Request two messages, to detect a client that sends more than one.
        call.request(2);
    }

    @Override
    public void onMessage(Request received) {
        mounted.metrics().received(received.message().length());
        var refusal = request == null
                ? received.refusal()
                : new RpcException(StatusCode.INTERNAL, "grpc: more than one request came");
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
        var turn = methods.gate().turn(mounted, this);
        if (turn == null) {
            handle(message);
        } else {
            var unused = turn.whenComplete(Defects.logged((done, failure) -> handle(message)));
        }
    }

    private void handle(Bytes message) {
        methods.gate().handle(mounted, method, this, message, this);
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
        if (begun && request != null) {
            abandon(request);
        }
        cancel();
    }

    @Override
    public void send(Bytes response) {
        counted.responded(response.length());
        counted.end();
        answer(response);
    }

    private void answer(Bytes response) {
        call.answer(response);
        mounted.metrics().sent(response.length());
        ended(null, response.length());
    }

    @Override
    public void send(LongMessage message) {
        var response = CountedMessage.of(message, counted);
        if (!hold(response.heldBytes())) {
            response.release();
            fail(ClientMemory.usedUp());
            return;
        }
        var answers = methods.longAnswers();
        long length = response.length();
        if (length > LongAnswers.WHOLE_BYTES_MAX || !answers.reserve(length)) {
            answers.stream(response, this);
            return;
        }
        Runnable free = () -> answers.free(length);
        whenSent = free;
        onCancel(free);
        Bytes whole;
        try {
            whole = response.gather();
        } catch (RuntimeException e) {
            fail(RpcException.of(e));
            return;
        }
        answer(whole);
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
        var waiting = room;
        if (waiting != null) {
            waiting.changed();
        }
    }

    @Override
    public void stream(LongMessage response) {
        if (call.isInProcess()) {
            // A client in the same process receives the message as one object.
            answer(response.gather());
            return;
        }
        var waiting = methods.longAnswers().room(call::isReady, this::isCancelled);
        room = waiting;
        onCancel(waiting::changed);
        call.readyBytes(READY_BYTES);
        int length = Math.toIntExact(response.length());
        RpcException error = null;
        try {
            if (new PacedMessage(response, call, waiting).send()) {
                call.end(StatusCode.OK, "");
                mounted.metrics().sent(length);
            } else {
                error = new RpcException(StatusCode.CANCELED, "context canceled");
            }
        } catch (IOException | RuntimeException e) {
            error = RpcException.of(e);
            Defects.log("a request has failed by an error in the server", error.getCause());
            call.end(error.code(), error.text());
        }
        ended(error, length);
    }

    @Override
    public void fail(RpcException error) {
        Defects.log("a request has failed by an error in the server", error.getCause());
        counted.end();
        call.end(error.code(), error.text());
        // etcd's interceptor counts an error as a message
        mounted.metrics().sent(0);
        ended(error, 0);
    }

    private void ended(@Nullable RpcException error, int responseBytes) {
        mounted.metrics().handled(error == null ? StatusCode.OK : error.code());
        release();
        long nanos = methods.nanos() - startNanos;
        mounted.metrics().took(nanos);
        if (nanos > methods.warningNanos()) {
            methods.slowCalls().warn(mounted, this, nanos, request == null ? Bytes.EMPTY : request, responseBytes);
        }
    }
}
