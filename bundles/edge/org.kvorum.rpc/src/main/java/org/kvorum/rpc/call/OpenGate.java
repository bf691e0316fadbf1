// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.call;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;

/** Accepts all calls, for services that check them on their own. */
public final class OpenGate implements CallGate {
    /** Creates the gate. */
    public OpenGate() {}

    @Override
    public void handle(
            MountedMethod mounted, RpcMethod.Unary method, RpcContext context, Bytes request, UnaryReply reply) {
        try {
            method.handler().handle(context, request, reply);
        } catch (RuntimeException e) {
            reply.fail(RpcException.of(e));
        }
    }

    @Override
    public @Nullable RpcException streamRefusal(MountedMethod method, RpcContext context) {
        return null;
    }

    @Override
    public Caller identify(RpcContext context, @Nullable String commonName) {
        return Caller.unknown();
    }

    @Override
    public @Nullable CompletableFuture<Void> turn(MountedMethod method, RpcContext context) {
        return null;
    }

    @Override
    public void follow(RpcContext context, LeaderStream stream) {}

    @Override
    public void unfollow(LeaderStream stream) {}
}
