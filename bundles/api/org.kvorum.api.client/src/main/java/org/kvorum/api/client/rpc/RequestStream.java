// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client.rpc;

import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ConsumerType;

/** Receives the requests of a stream. Called on one event loop; must not block. */
@ConsumerType
public interface RequestStream {
    /** Receives a request. */
    void next(Bytes request);

    /**
     * Returns whether enough requests wait for their responses. A transport with flow control then holds further ones
     * back until the next response. Any thread.
     */
    default boolean isBusy() {
        return false;
    }

    /** Called when the client sends no more requests. By default, the responses continue. */
    default void halfClosed() {}

    /** Called when the client has disconnected or cancelled the call: nothing can be sent any more. */
    void cancelled();

    /**
     * Called when the transport can accept more responses, after {@link ResponseStream#isReady()} returned
     * {@code false}.
     */
    default void ready() {}
}
