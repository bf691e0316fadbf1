// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import java.lang.reflect.Array;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.lock.ElectionService;
import org.kvorum.lock.LockService;
import org.kvorum.rpc.service.AuthService;
import org.kvorum.rpc.service.ClusterService;
import org.kvorum.rpc.service.HealthService;
import org.kvorum.rpc.service.KvService;
import org.kvorum.rpc.service.LeaseService;
import org.kvorum.rpc.service.MaintenanceService;
import org.kvorum.rpc.service.WatchRpcService;
import org.kvorum.rpc.service.WatchTimes;

/**
 * Shows how a service has understood a request: by everything that it then asks of the member, and answers to the
 * client.
 */
final class Calls {
    private final List<String> record = new ArrayList<>();
    private final Random random = new Random(1);

    List<RpcService> services() {
        var member = recorder(KvorumMember.class);
        var environment = recorder(Environment.class);
        return List.of(
                new KvService(member, 128, 1 << 20, FailPoints.NONE),
                new WatchRpcService(member, new WatchTimes(Metrics.none(), () -> 0), FailPoints.NONE),
                new LeaseService(member, random, new MemoryBudget(1 << 30)),
                new ClusterService(member),
                new MaintenanceService(member),
                new AuthService(member, () -> false),
                new HealthService(() -> true, recorder(EventLoop.class)),
                new LockService(member, environment),
                new ElectionService(member, environment));
    }

    /**
     * Returns the calls that follow from the request. Throws {@link WireFormatException} if the service refuses its
     * format.
     */
    List<String> after(RpcMethod method, Bytes request) {
        record.clear();
        random.setSeed(1);
        var context = recorder(RpcContext.class);
        try {
            if (method instanceof RpcMethod.Unary unary) {
                unary.handler().handle(context, request, recorder(UnaryReply.class));
            } else {
                var handler = method instanceof RpcMethod.ServerStreaming streaming
                        ? streaming.handler()
                        : ((RpcMethod.Bidirectional) method).handler();
                handler.open(context, recorder(ResponseStream.class)).next(request);
            }
        } catch (RpcException | RequestException e) {
            record.add(e.toString());
        }
        if (record.stream().anyMatch(call -> call.contains("error unmarshalling request"))) {
            throw new WireFormatException(record.toString());
        }
        return List.copyOf(record);
    }

    private <T> T recorder(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, given) -> {
            var arguments = given == null ? new Object[0] : given;
            record.add(method.getName()
                    + Arrays.stream(arguments).map(Calls::describe).toList());
            return respond(method.getName(), method.getReturnType(), arguments);
        }));
    }

    /** Leaves out listeners, whose text is their address. */
    private static String describe(Object argument) {
        var text = argument instanceof AdmissionRequest request
                ? request.text().get() + request.touches()
                : String.valueOf(argument);
        return text.matches("[\\w.$/]+@\\p{XDigit}+") ? "" : text;
    }

    /** Lets a service go on until it has used all fields of the request. */
    private @Nullable Object respond(String method, Class<?> type, Object[] arguments) {
        if (type == CompletableFuture.class) {
            return switch (method) {
                case "proposeWithPassword" -> {
                    @SuppressWarnings("unchecked")
                    var command = (Function<String, ?>) arguments[1];
                    record.add(String.valueOf(command.apply("hash")));
                    yield new CompletableFuture<>();
                }
                case "admit" -> (CompletableFuture<?>) ((Supplier<?>) arguments[2]).get();
                case "linearizableRead" -> CompletableFuture.completedFuture(null);
                case "offload" -> offloaded((Callable<?>) arguments[0]);
                default -> new CompletableFuture<>();
            };
        }
        if (type == RandomGenerator.class) {
            return random;
        }
        if (type == Caller.class) {
            return Caller.process();
        }
        if (type == Optional.class) {
            return Optional.empty();
        }
        if (type == List.class) {
            return List.of();
        }
        if (type == String.class) {
            return "";
        }
        if (type.isPrimitive()) {
            return type == void.class ? null : Array.get(Array.newInstance(type, 1), 0);
        }
        if (type == MemberStatus.class) {
            throw new RpcException(StatusCode.UNAVAILABLE, "the request has reached the member");
        }
        return type.isInterface() && !type.isSealed() ? recorder(type) : null;
    }

    private static CompletableFuture<?> offloaded(Callable<?> job) {
        try {
            job.call();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
        return new CompletableFuture<>();
    }
}
