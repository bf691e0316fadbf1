// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.rpc;

import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcChannel;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Channels to a member of this process, for a bundle that works for a client. A service for each member. Thread-safe.
 */
@ProviderType
public interface CallerChannels {
    /**
     * Returns a channel whose calls have the permissions and the limits of a caller.
     *
     * @param responseBytesMax a read with a larger response fails with {@link StatusCode#RESOURCE_EXHAUSTED}, before it
     *     takes that memory; at least a megabyte
     */
    RpcChannel of(Caller caller, long responseBytesMax);
}
