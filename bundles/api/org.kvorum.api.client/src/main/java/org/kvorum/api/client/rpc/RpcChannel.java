// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client.rpc;

import java.util.Map;
import org.osgi.annotation.versioning.ProviderType;

/** Starts gRPC calls with encoded messages, over a connection or in the same process. Thread-safe; never blocks. */
@ProviderType
@FunctionalInterface
public interface RpcChannel {
    /**
     * Starts a call of any kind. A unary call is a stream with one request and one response.
     *
     * <p>The call ends with exactly one {@code complete} or {@code fail} of {@code responses}, unless it is cancelled
     * before. That may happen before this method returns. While {@code responses} is not ready, backpressure is applied
     * to the server; call {@link RequestStream#ready()} when it is ready again.
     *
     * @param method the full name, such as {@code etcdserverpb.KV/Put}
     * @param metadata values by lower-case name, in printable ASCII
     * @param responses receives the responses, one call at a time; must not block
     * @return takes the requests; any thread may call it
     */
    RequestStream open(String method, Map<String, String> metadata, ResponseStream responses);
}
