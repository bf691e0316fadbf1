// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.util.List;
import org.kvorum.api.auth.Access;
import org.kvorum.api.rpc.RequestStream;
import org.kvorum.api.rpc.ResponseStream;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireReader;
import org.kvorum.bytes.WireWriter;
import org.kvorum.rpc.call.Errors;

/** {@code grpc.health.v1.Health}. Knows only the server as a whole, which has the empty name and is always serving. */
public final class HealthService implements RpcService {
    private static final int SERVING = 1;
    private static final int SERVICE_UNKNOWN = 3;

    @Override
    public String name() {
        return "grpc.health.v1.Health";
    }

    @Override
    public List<RpcMethod> methods() {
        return List.of(
                new RpcMethod.Unary("Check", Access.EVERYBODY, HealthService::check),
                new RpcMethod.Unary("List", Access.EVERYBODY, HealthService::list),
                new RpcMethod.ServerStreaming("Watch", Access.EVERYBODY, (context, responses) -> new Watch(responses)));
    }

    private static void check(RpcContext context, Bytes message, UnaryReply reply) {
        if (service(message).isEmpty()) {
            reply.send(status(SERVING));
        } else {
            reply.fail(new RpcException(Errors.NOT_FOUND, "unknown service"));
        }
    }

    /** Answers with the statuses of all services by name. The server as a whole is the only one. */
    private static void list(RpcContext context, Bytes message, UnaryReply reply) {
        WireReader.check(message);
        reply.send(new WireWriter(16)
                .message(1, entry -> entry.bytesPresent(1, Bytes.EMPTY).bytesPresent(2, status(SERVING)))
                .toBytes());
    }

    private static Bytes status(int status) {
        return new WireWriter(16).varint(1, status).toBytes();
    }

    private static String service(Bytes message) {
        return WireReader.findText(1, message);
    }

    /** Sends the status once and stays open, because the status does not change while the server runs. */
    private record Watch(ResponseStream responses) implements RequestStream {
        @Override
        public void next(Bytes request) {
            try {
                responses.send(status(service(request).isEmpty() ? SERVING : SERVICE_UNKNOWN));
            } catch (RuntimeException e) {
                responses.fail(Errors.of(e));
            }
        }

        @Override
        public void halfClosed() {}

        @Override
        public void cancelled() {}
    }
}
