// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.rpc;

import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.osgi.annotation.versioning.ConsumerType;

/** Opens streams. Called on an event loop; must not block. */
@ConsumerType
@FunctionalInterface
public interface StreamingHandler {
    /** Starts a call; the returned object receives the requests. */
    RequestStream open(RpcContext context, ResponseStream responses);
}
