// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.concurrent.EventLoop;

/** {@code grpc.health.v1.Health}. Knows only the server as a whole, which has the empty name. */
public final class HealthService implements RpcService {
    private static final int SERVING = 1;
    private static final int NOT_SERVING = 2;
    private static final int SERVICE_UNKNOWN = 3;

    /** How often a watch polls for a new status. */
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final BooleanSupplier healthy;
    private final EventLoop loop;

    /** Creates the service. The loop runs the watches. */
    public HealthService(BooleanSupplier healthy, EventLoop loop) {
        this.healthy = healthy;
        this.loop = loop;
    }

    private int current() {
        return healthy.getAsBoolean() ? SERVING : NOT_SERVING;
    }

    @Override
    public String name() {
        return "grpc.health.v1.Health";
    }

    @Override
    public List<RpcMethod> methods() {
        return List.of(
                UnaryReplies.admitted(ApiMethod.HEALTH_CHECK, this::check),
                UnaryReplies.admitted(ApiMethod.HEALTH_LIST, this::list),
                new RpcMethod.ServerStreaming(
                        ApiMethod.HEALTH_WATCH.name(),
                        ApiMethod.HEALTH_WATCH.access(),
                        (context, responses) -> new Watch(responses)));
    }

    private void check(RpcContext context, Bytes message, UnaryReply reply) {
        if (service(message).isEmpty()) {
            reply.send(status(current()));
        } else {
            reply.fail(new RpcException(StatusCode.NOT_FOUND, "unknown service"));
        }
    }

    /** Responds with the statuses of all services by name. The server as a whole is the only one. */
    private void list(RpcContext context, Bytes message, UnaryReply reply) {
        WireReader.check(message);
        reply.send(new WireWriter(16)
                .message(1, entry -> entry.bytesPresent(1, Bytes.EMPTY).bytesPresent(2, status(current())))
                .toBytes());
    }

    private static Bytes status(int status) {
        return new WireWriter(16).varint(1, status).toBytes();
    }

    private static String service(Bytes message) {
        return WireReader.findText(1, message);
    }

    /** Sends the status, and then each change of it. */
    private final class Watch implements RequestStream {
        private final ResponseStream responses;
        private volatile boolean cancelled;

        Watch(ResponseStream responses) {
            this.responses = responses;
        }

        @Override
        public void next(Bytes request) {
            try {
                if (service(request).isEmpty()) {
                    follow(SERVICE_UNKNOWN);
                } else {
                    responses.send(status(SERVICE_UNKNOWN));
                }
            } catch (RuntimeException e) {
                responses.fail(RpcException.of(e));
            }
        }

        private void follow(int sent) {
            int now = current();
            if (now != sent) {
                responses.send(status(now));
            }
            if (!cancelled) {
                loop.schedule(INTERVAL, () -> follow(now));
            }
        }

        @Override
        public void cancelled() {
            cancelled = true;
        }
    }
}
