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

    /**
     * Sends the response of a call that changes nothing. If memory is short and the client has not read its earlier
     * responses, drops it instead.
     *
     * @param repeat runs once if the response was dropped, on an event loop: when the client has read, or the call is
     *     canceled. It must use this reply again, must not throw, and must not keep the response in memory
     */
    default void sendOrRepeat(Bytes response, Runnable repeat) {
        send(response);
    }

    /** Sends a long message; the reply reads and releases it. */
    default void send(LargeMessage response) {
        send(response.gather());
    }

    /** Ends the call with an error. */
    void fail(RpcException error);
}
