// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.web;

import io.netty.handler.codec.http.HttpObject;

/** The output of one response to the client. Thread-safe; never blocks. */
interface HttpOutput {
    /** Sends the head, which may wait for the first part, or a part. */
    void write(HttpObject next);

    /** See {@link HttpExchange#hasChunks}. */
    default boolean hasChunks() {
        return false;
    }

    /** See {@link HttpExchange#beginChunk}. Only if the output has chunks. */
    default void beginChunk(long bytes) {}

    /**
     * Sends the last part, or the whole response.
     *
     * @param keepAlive whether the client may send further requests on this connection
     */
    void end(HttpObject last, boolean keepAlive);

    /** Returns whether there is space to send more. */
    boolean isReady();

    /** Ends the response early, so that the client notices that it is incomplete. */
    void abort();
}
