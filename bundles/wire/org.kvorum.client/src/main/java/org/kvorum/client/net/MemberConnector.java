// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.client.rpc.Scheduler;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Resolves endpoints and opens connections for a {@link Balancer}. {@link Dialer} does that with sockets; a simulation
 * has its own implementation. Thread-safe; never blocks.
 */
@ConsumerType
public interface MemberConnector {
    /** Returns the scheduler of the client. */
    Scheduler scheduler();

    /** Returns whether connections to an endpoint use TLS. */
    boolean usesTls(String endpoint);

    /**
     * Completes with the servers behind an endpoint, at least one. Each is a list of addresses to try in order. Fails
     * with a message for the user.
     */
    CompletableFuture<List<List<SocketAddress>>> resolve(String endpoint);

    /**
     * Connects to a server of an endpoint. Canceling the future ends the attempt. Fails with a message for the user.
     *
     * @param early whether a member that has not joined its cluster will do. It serves diagnostics, and other calls
     *     wait
     */
    CompletableFuture<Channel> connect(String endpoint, List<SocketAddress> addresses, boolean early);

    /** An open connection. */
    @ConsumerType
    interface Channel extends RpcChannel {
        /** Returns whether the connection takes new calls. */
        boolean isUsable();

        /** Returns a future that completes with the reason when the connection takes no new calls any more. */
        CompletableFuture<String> unusable();

        /** Returns a future that completes when the connection is closed, and all its calls have ended. */
        CompletableFuture<Void> closed();

        /** Sends a message that the server must acknowledge, and closes the connection if nothing arrives in time. */
        void probe();

        /** Takes no new calls, and closes the connection when the running ones have ended. */
        void shutDown();

        /** Closes the connection, and ends all calls with the error. */
        void abort(KvorumException reason);
    }
}
