// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lock;

import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;

/** The base of the services for locks and elections. Each call acts as a client of the member. */
abstract class QueueService implements RpcService {
    private final KvorumMember member;
    private final Environment environment;

    QueueService(KvorumMember member, Environment environment) {
        this.member = member;
        this.environment = environment;
    }

    final LocalClient client(RpcContext context) {
        return new LocalClient(member, environment.random(), context);
    }

    /** Returns a unary method whose handler completes with the response. */
    final RpcMethod unary(ApiMethod method, BiFunction<Bytes, LocalClient, CompletableFuture<Bytes>> handler) {
        return new RpcMethod.Unary(method.name(), MethodAccess.CHECKED_BY_METHOD, (context, request, reply) -> {
            CompletableFuture<Bytes> result;
            try {
                result = handler.apply(request, client(context));
            } catch (WireFormatException e) {
                throw RpcException.of(e);
            }
            var _ = result.whenComplete((response, failure) -> {
                if (failure == null) {
                    reply.send(response);
                } else {
                    reply.fail(RpcFailures.of(failure));
                }
            });
        });
    }
}
