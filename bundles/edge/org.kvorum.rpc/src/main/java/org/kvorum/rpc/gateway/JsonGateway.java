// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.gateway;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.Ticker;
import org.kvorum.http.grpc.Interceptor;
import org.kvorum.http.grpc.LargeMessageSender;
import org.kvorum.http.grpc.Mounts;
import org.kvorum.http.web.HttpBody;
import org.kvorum.http.web.HttpExchange;
import org.kvorum.text.Json;

/** The JSON gateway. Each path is a method, and calls the same handler as over gRPC. */
public final class JsonGateway {
    final Interceptor interceptor;
    final LargeMessageSender largeResponses;
    final int requestBytesMax;
    final Ticker ticker;
    private final Mounts mounts;

    /** A larger limit, because a request is longer as JSON. */
    private final int bodyBytesMax;

    private final GatewayRoutes routes = new GatewayRoutes();

    /** Creates the gateway for messages of at most {@code requestBytesMax}. */
    public JsonGateway(
            Mounts mounts,
            Interceptor interceptor,
            LargeMessageSender largeResponses,
            int requestBytesMax,
            Ticker ticker) {
        this.ticker = ticker;
        this.mounts = mounts;
        this.interceptor = interceptor;
        this.largeResponses = largeResponses;
        this.requestBytesMax = requestBytesMax;
        this.bodyBytesMax = (int) Math.min(4L * requestBytesMax, Integer.MAX_VALUE);
    }

    /** Returns the size of the largest request as JSON. */
    public int bodyBytesMax() {
        return bodyBytesMax;
    }

    /**
     * Begins a call of the method at the path, which begins with {@code /v3/}.
     *
     * @param certificateUser the user that the certificate of the client names; {@code null} if it must not name one
     */
    public HttpBody open(HttpExchange exchange, String path, @Nullable String certificateUser) {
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
        GatewayCall call;
        try {
            call = mounted.method() instanceof RpcMethod.Unary unary
                    ? new GatewayUnary(exchange, mounted, unary, descriptor, this, certificateUser)
                    : new GatewayStream(exchange, mounted, descriptor, this, certificateUser);
        } catch (RpcException e) {
            return refuse(exchange, e);
        }
        call.start();
        call.open();
        return call;
    }

    static RpcException tooLarge(int bytes, int bytesMax) {
        return new RpcException(
                StatusCode.RESOURCE_EXHAUSTED,
                "grpc: received message larger than max (" + bytes + " vs. " + bytesMax + ")");
    }

    static void respond(HttpExchange exchange, RpcException error, boolean stream) {
        if (error.code() == StatusCode.UNAUTHENTICATED) {
            exchange.header("WWW-Authenticate", error.text());
        }
        var status = status(error);
        exchange.respond(
                error.code().httpStatus(),
                "application/json",
                Bytes.utf8(stream ? "{\"error\":" + status + "}\n" : status));
    }

    /** Returns the JSON of a {@code google.rpc.Status} without details. */
    static String status(RpcException error) {
        return "{\"code\":" + error.code().number() + ",\"message\":" + Json.encode(error.text()) + "}";
    }

    private static HttpBody refuse(HttpExchange exchange, RpcException error) {
        respond(exchange, error, false);
        return HttpBody.IGNORED;
    }
}
