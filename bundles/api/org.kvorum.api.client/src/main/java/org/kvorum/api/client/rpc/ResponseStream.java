// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client.rpc;

import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ProviderType;

/** Sends the responses of a stream. Not thread-safe. */
@ProviderType
public interface ResponseStream {
    /** Returns whether the transport can accept more messages. Messages sent while it cannot are buffered in memory. */
    boolean isReady();

    /**
     * Like {@link #isReady()}, for a message of this length. A small one may be accepted while others must wait for
     * memory. A wrapper must pass this on.
     *
     * @param bytes {@link Long#MAX_VALUE} asks whether any length is accepted now. That does not wait for memory, so
     *     after {@code false}, ask again with the real length
     */
    default boolean isReady(long bytes) {
        return isReady();
    }

    /** Sends an encoded message. */
    void send(Bytes response);

    /**
     * Sends a message that consists of two parts. A transport may keep them as they are, so that many streams can share
     * the second one without a copy.
     */
    default void send(Bytes head, Bytes shared) {
        send(head.concat(shared));
    }

    /** Ends the stream successfully. */
    void complete();

    /** Ends the stream with an error. */
    void fail(RpcException error);
}
