// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.rpc;

import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ConsumerType;

/** Responds to a unary call. Called on an event loop; must not block. */
@ConsumerType
@FunctionalInterface
public interface UnaryHandler {
    /**
     * Handles a call. The handler must call {@code reply} exactly once, now or later, on any thread. Throwing an
     * {@link RpcException} is the same as failing the reply with it.
     */
    void handle(RpcContext context, Bytes request, UnaryReply reply);
}
