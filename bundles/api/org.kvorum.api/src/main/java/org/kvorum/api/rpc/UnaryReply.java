// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.rpc;

import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ProviderType;

/** Sends the response of a unary call. Thread-safe. */
@ProviderType
public interface UnaryReply {
    /** Sends the encoded message. */
    void send(Bytes response);

    /** Sends a long message; the reply reads and releases it. */
    default void send(LargeMessage response) {
        send(response.gather());
    }

    /** Ends the call with an error. */
    void fail(RpcException error);
}
