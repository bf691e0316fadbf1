// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.gateway;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.function.Consumer;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.grpc.Interceptor;
import org.kvorum.http.grpc.LongAnswers;
import org.kvorum.http.grpc.MountedMethod;
import org.kvorum.http.grpc.Mounts;
import org.kvorum.http.web.HttpBody;
import org.kvorum.http.web.HttpExchange;

/** The JSON gateway. Each path is a method, and calls the same handler as over gRPC. */
public final class Gateway {
    private final Mounts mounts;
    private final Interceptor interceptor;
    private final LongAnswers longAnswers;
    private final int requestBytesMax;

    /** A larger limit, because a request is longer as JSON. */
    private final int bodyBytesMax;

    private final GatewayRoutes routes = new GatewayRoutes();
    private final JsonMessages messages = new JsonMessages();

    /** Creates the gateway for messages of at most {@code requestBytesMax}. */
    public Gateway(Mounts mounts, Interceptor interceptor, LongAnswers longAnswers, int requestBytesMax) {
        this.mounts = mounts;
        this.interceptor = interceptor;
        this.longAnswers = longAnswers;
        this.requestBytesMax = requestBytesMax;
        this.bodyBytesMax = (int) Math.min(4L * requestBytesMax, Integer.MAX_VALUE);
    }

    /** Returns the size of the largest request as JSON. */
    public int bodyBytesMax() {
        return bodyBytesMax;
    }

    /** Begins a call of the method at the path, which begins with {@code /v3/}. */
    public HttpBody open(HttpExchange exchange, String path) {
        var descriptor = routes.find(path);
        if (descriptor == null) {
            return refuse(exchange, new RpcException(StatusCode.NOT_FOUND, "Not Found"));
        }
        if (!exchange.method().equals("POST")) {
            return refuse(exchange, new RpcException(StatusCode.UNIMPLEMENTED, "Method Not Allowed"));
        }
        var service = descriptor.getService().getFullName();
        var mounted = mounts.find(service + "/" + descriptor.getName());
        if (mounted == null) {
            return refuse(exchange, new RpcException(StatusCode.UNIMPLEMENTED, "unknown service " + service));
        }
        GatewayContext context;
        try {
            context = new GatewayContext(exchange, mounted, interceptor);
        } catch (RpcException e) {
            return refuse(exchange, e);
        }
        context.start();
        if (mounted.method() instanceof RpcMethod.Unary unary) {
            return unary(exchange, context, mounted, unary, descriptor);
        }
        var stream = new GatewayStream(
                exchange, context, mounted, descriptor, messages, interceptor, requestBytesMax, bodyBytesMax);
        stream.open();
        return stream;
    }

    static RpcException tooLarge(int bytes, int bytesMax) {
        return new RpcException(
                StatusCode.RESOURCE_EXHAUSTED,
                "grpc: received message larger than max (" + bytes + " vs. " + bytesMax + ")");
    }

    static void answer(HttpExchange exchange, RpcException error, boolean stream) {
        if (error.code() == StatusCode.UNAUTHENTICATED) {
            exchange.header("WWW-Authenticate", error.text());
        }
        var status = JsonStatus.of(error.code(), error.text());
        exchange.answer(
                error.code().httpStatus(),
                "application/json",
                Bytes.utf8(stream ? "{\"error\":" + status + "}\n" : status));
    }

    private HttpBody unary(
            HttpExchange exchange,
            GatewayContext context,
            MountedMethod mounted,
            RpcMethod.Unary method,
            MethodDescriptor descriptor) {
        var reply = new GatewayReply(exchange, context, mounted, descriptor, messages, longAnswers);
        Consumer<Bytes> whenComplete = json -> {
            if (context.isCancelled()) {
                // The timeout has passed before the body was complete, and the call was answered then.
                return;
            }
            try {
                var request = context.convert(descriptor, json, requestBytesMax);
                mounted.metrics().received(request.length());
                context.handle(method, request, reply);
            } catch (InvalidProtocolBufferException e) {
                reply.fail(new RpcException(
                        StatusCode.INVALID_ARGUMENT,
                        "the body is no " + descriptor.getInputType().getName() + " in JSON: " + e.getMessage()));
            } catch (RuntimeException e) {
                reply.fail(RpcException.of(e));
            }
        };
        var body = HttpBody.whole(
                bodyBytesMax,
                whenComplete,
                refusal -> reply.fail(new RpcException(StatusCode.RESOURCE_EXHAUSTED, refusal)));
        context.startDeadline(reply::expire);
        return new HttpBody() {
            @Override
            public void part(Bytes bytes) {
                body.part(bytes);
            }

            @Override
            public void end() {
                body.end();
            }

            @Override
            public int bytes() {
                return body.bytes();
            }

            @Override
            public void refuse(RpcException reason) {
                body.refuse(reason);
            }

            @Override
            public void ready() {
                reply.ready();
            }

            @Override
            public void disconnected() {
                context.abandon();
                context.cancel();
            }
        };
    }

    private static HttpBody refuse(HttpExchange exchange, RpcException error) {
        answer(exchange, error, false);
        return HttpBody.IGNORED;
    }
}
