// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.gateway;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.MethodDescriptor;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.LongMessage;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.grpc.CallContext;
import org.kvorum.http.grpc.LongAnswers;
import org.kvorum.http.grpc.MountedMethod;
import org.kvorum.http.grpc.PacedOutput;
import org.kvorum.http.web.HttpExchange;

/** Answers a unary call as JSON. */
final class GatewayReply implements UnaryReply, LongAnswers.Sink {
    private final HttpExchange exchange;
    private final GatewayContext context;
    private final MountedMethod mounted;
    private final MethodDescriptor descriptor;
    private final JsonMessages messages;
    private final LongAnswers longAnswers;

    /** The way of a streamed answer; {@code null} if it is sent in one piece. */
    private volatile @Nullable PacedOutput paced;

    /** A deadline may answer before the handler does. */
    private final AtomicBoolean answered = new AtomicBoolean();

    GatewayReply(
            HttpExchange exchange,
            GatewayContext context,
            MountedMethod mounted,
            MethodDescriptor descriptor,
            JsonMessages messages,
            LongAnswers longAnswers) {
        this.exchange = exchange;
        this.context = context;
        this.mounted = mounted;
        this.descriptor = descriptor;
        this.messages = messages;
        this.longAnswers = longAnswers;
    }

    @Override
    public void send(Bytes response) {
        String json;
        try {
            json = messages.decode(descriptor.getOutputType(), response);
        } catch (RuntimeException | LinkageError e) {
            fail(RpcException.of(e));
            return;
        }
        context.release();
        context.counted().responded(response.length());
        context.counted().end();
        if (answered.compareAndSet(false, true)) {
            context.ended();
            mounted.metrics().sent(response.length());
            mounted.metrics().handled(StatusCode.OK);
            exchange.header("Grpc-Metadata-Content-Type", "application/grpc");
            exchange.answer(200, "application/json", Bytes.utf8(json));
        }
    }

    @Override
    public void send(LongMessage response) {
        var charged = context.charge(response, this);
        if (charged != null) {
            longAnswers.stream(charged, this);
        }
    }

    @Override
    public String owner() {
        return context.counted().owner();
    }

    @Override
    public boolean isCancelled() {
        return context.isCancelled();
    }

    /** Called when the connection can take more again. */
    void ready() {
        var waiting = paced;
        if (waiting != null) {
            waiting.wake();
        }
    }

    @Override
    public void stream(LongMessage response) {
        try {
            write(response);
        } finally {
            context.release();
        }
    }

    private void write(LongMessage response) {
        if (!answered.compareAndSet(false, true)) {
            return;
        }
        context.ended();
        exchange.header("Grpc-Metadata-Content-Type", "application/grpc");
        exchange.begin(200, "application/json");
        try {
            var body = longAnswers.output(exchange::part, exchange::isReady, context);
            paced = body;
            var input = CodedInputStream.newInstance(new PartsInput(response.parts()));
            new JsonStream(messages, input, body).write(descriptor.getOutputType());
            body.flush();
            exchange.end();
            mounted.metrics().sent((int) response.length());
            mounted.metrics().handled(StatusCode.OK);
        } catch (IOException | RuntimeException | LinkageError e) {
            var error = RpcException.of(e);
            CallContext.logDefect(error);
            exchange.abort();
            mounted.metrics().handled(error.code());
        }
    }

    @Override
    public void fail(RpcException error) {
        CallContext.logDefect(error);
        context.release();
        refuse(error);
    }

    /** Answers that the client's time is over. The member may still work on the request. */
    void expire() {
        context.abandon();
        refuse(new RpcException(StatusCode.DEADLINE_EXCEEDED, "context deadline exceeded"));
    }

    private void refuse(RpcException error) {
        context.counted().end();
        if (answered.compareAndSet(false, true)) {
            context.ended();
            mounted.metrics().sent(0);
            mounted.metrics().handled(error.code());
            Gateway.answer(exchange, error, false);
        }
    }
}
