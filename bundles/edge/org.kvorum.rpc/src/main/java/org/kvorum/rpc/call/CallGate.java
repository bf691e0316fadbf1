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

/** Decides when calls reach their handlers. Thread-safe; never blocks. */
public interface CallGate {
    /** A stream that can be ended from outside. */
    @FunctionalInterface
    interface LeaderStream {
        /** Ends the stream with the error. */
        void abort(RpcException error);
    }

    /** Handles a unary call, or refuses it. */
    void handle(MountedMethod mounted, RpcMethod.Unary method, RpcContext context, Bytes request, UnaryReply reply);

    /** Admits a stream. Returns the reason to refuse it, or {@code null}. */
    @Nullable
    RpcException streamRefusal(MountedMethod method, RpcContext context);

    /**
     * Returns the client of a call.
     *
     * @param commonName the common name of its certificate; {@code null} if it has no certificate that identifies users
     */
    Caller identify(RpcContext context, @Nullable String commonName);

    /** Returns whether clients without credentials are strangers, who get only a small part of the memory. */
    default boolean needsCredentials() {
        return false;
    }

    /**
     * Finds out whether a connection is a stranger's, before a request of it needs memory.
     *
     * @param commonName as for {@link #identify}
     */
    default void introduce(ClientMemory.@Nullable Part connection, RpcContext context, @Nullable String commonName) {
        if (connection != null
                && !connection.isKnown()
                && (!needsCredentials() || identify(context, commonName).kind() == Caller.Kind.USER)) {
            connection.trust();
        }
    }

    /**
     * Returns a future that completes when a call may be judged; {@code null} if that is now. A call waits until the
     * member has joined its cluster, through an election if it requires a leader, and for the login of its token, which
     * may have happened on another member just now.
     */
    @Nullable
    CompletableFuture<Void> turn(MountedMethod method, RpcContext context);

    /** Ends an accepted stream when the leader is lost, if its client has requested that. */
    void follow(RpcContext context, LeaderStream stream);

    /** Stops tracking a stream. */
    void unfollow(LeaderStream stream);
}
