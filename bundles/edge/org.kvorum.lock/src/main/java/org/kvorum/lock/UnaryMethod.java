// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lock;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.kvorum.api.auth.Access;
import org.kvorum.api.member.Method;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireFormatException;

/** An asynchronous unary method. */
@FunctionalInterface
interface UnaryMethod {
    /** Starts a call. */
    CompletableFuture<Bytes> to(Bytes request, LocalClient client, CallEnd end);

    static RpcMethod of(Method facts, Function<RpcContext, LocalClient> clients, UnaryMethod method) {
        return new RpcMethod.Unary(facts.name(), Access.CHECKED_BY_METHOD, (context, request, reply) -> {
            CompletableFuture<Bytes> answer;
            try {
                answer = method.to(request, clients.apply(context), new CallEnd(context));
            } catch (WireFormatException e) {
                throw RpcFailures.malformed(e);
            }
            var unused = answer.whenComplete((response, failure) -> {
                if (failure == null) {
                    reply.send(response);
                } else {
                    reply.fail(RpcFailures.of(failure));
                }
            });
        });
    }
}
