// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.UnaryHandler;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.sockets.UnexpectedErrors;

/** Sends the responses of the member as replies. */
final class UnaryReplies {
    private UnaryReplies() {}

    /** Returns a method whose calls the gate admits, according to the method table. */
    static RpcMethod admitted(ApiMethod method, UnaryHandler handler) {
        return new RpcMethod.Unary(method.name(), method.access(), handler);
    }

    /** Returns a method whose handler passes the caller to the member, which admits the request. */
    static RpcMethod passed(ApiMethod method, UnaryHandler handler) {
        return new RpcMethod.Unary(method.name(), MethodAccess.CHECKED_BY_METHOD, handler);
    }

    /** Encodes and sends the result when it is complete. Sends the error if the result fails or the encoder throws. */
    static <T> void respond(CompletableFuture<T> result, UnaryReply reply, Function<T, Bytes> encoder) {
        respond(result, reply, value -> null, encoder);
    }

    /**
     * Responds like {@link #respond(CompletableFuture, UnaryReply, Function)}.
     *
     * @param longEncoder returns the response if it is a long one, otherwise {@code null}
     */
    static <T> void respond(
            CompletableFuture<T> result,
            UnaryReply reply,
            Function<T, @Nullable LargeMessage> longEncoder,
            Function<T, Bytes> encoder) {
        // Fast path: many reads are complete already.
        if (result.isDone() && !result.isCompletedExceptionally()) {
            send(reply, longEncoder, encoder, result.join());
            return;
        }
        var _ = result.whenComplete(UnexpectedErrors.logged((value, failure) -> {
            if (failure != null) {
                reply.fail(RpcException.of(failure));
            } else {
                send(reply, longEncoder, encoder, value);
            }
        }));
    }

    /** Rejects the call if there is an error; returns whether it did. */
    static boolean refused(@Nullable ErrorCode error, UnaryReply reply) {
        if (error == null) {
            return false;
        }
        reply.fail(RpcException.of(error));
        return true;
    }

    private static <T> void send(
            UnaryReply reply, Function<T, @Nullable LargeMessage> longEncoder, Function<T, Bytes> encoder, T value) {
        LargeMessage longResponse;
        Bytes response;
        try {
            longResponse = longEncoder.apply(value);
            response = longResponse == null ? encoder.apply(value) : Bytes.EMPTY;
        } catch (RuntimeException e) {
            reply.fail(RpcException.of(e));
            return;
        }
        if (longResponse != null) {
            reply.send(longResponse);
        } else {
            reply.send(response);
        }
    }
}
