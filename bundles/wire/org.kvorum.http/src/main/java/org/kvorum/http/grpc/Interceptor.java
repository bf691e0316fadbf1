// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * What a server does before and after the handlers of its calls. By default, each call reaches its handler immediately,
 * and has no user. Thread-safe; never blocks.
 */
@ConsumerType
public interface Interceptor {
    /** A stream that can be ended from outside. */
    @FunctionalInterface
    @ProviderType
    interface Stream {
        /** Ends the stream with the error. Its handler is notified of a cancellation. */
        void abort(RpcException error);
    }

    /** Returns a future that completes when a call may be handled or rejected; {@code null} if that is now. */
    default @Nullable CompletableFuture<Void> delay(MountedMethod method, RpcContext context) {
        return null;
    }

    /** Passes a unary call to its handler, or fails the reply. The caller responds with an exception that it throws. */
    default void handle(
            MountedMethod mounted, RpcMethod.Unary method, RpcContext context, Bytes request, UnaryReply reply) {
        method.handler().handle(context, request, reply);
    }

    /**
     * Called before a stream reaches its handler.
     *
     * @throws RpcException to reject it
     */
    default void streamOpened(MountedMethod method, RpcContext context, Stream stream) {}

    /** Called at least once when a stream is over, also if it was never opened. */
    default void streamClosed(Stream stream) {}

    /** Called if a request on a gRPC stream cannot be read. */
    default void receiveFailed(MountedMethod method) {}

    /** Called when a unary call of gRPC is answered; {@code responseBytes} is 0 after an error. */
    default void answered(MountedMethod method, RpcContext context, long nanos, Bytes request, int responseBytes) {}

    /**
     * Returns the client of a call.
     *
     * @param commonName the common name of its certificate; {@code null} if it has no certificate that identifies users
     */
    default Caller identify(RpcContext context, @Nullable String commonName) {
        return Caller.unknown();
    }

    /** Returns whether connections without a user are untrusted, and get only a small part of the memory. */
    default boolean needsCredentials() {
        return false;
    }

    /** Returns how much memory a request needs when it is decoded, approximately. */
    default long decodedBytes(MountedMethod method, Bytes request) {
        return Backing.array(request).length;
    }
}
