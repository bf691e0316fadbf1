// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.http;

import org.kvorum.bytes.Bytes;

/** Receives the body of a request in parts. Called on the event loop of the connection. */
interface HttpBody {
    /** For a request that was answered without its body. */
    HttpBody IGNORED = new HttpBody() {
        @Override
        public void part(Bytes bytes) {}

        @Override
        public void end() {}
    };

    /** Receives a part. */
    void part(Bytes bytes);

    /** Called when the body is complete. */
    void end();

    /** Returns how much memory the received parts use. */
    default int bytes() {
        return 0;
    }

    /**
     * Called when there is no memory for further parts. Must release the memory, and refuse the request at its end or
     * before.
     */
    default void refuse() {}

    /**
     * Returns whether the request is answered also if the client has ended its output, as {@code nc} does. For other
     * requests, this means that the client is gone.
     */
    default boolean isForPage() {
        return false;
    }

    /** Called when the connection is closed. */
    default void gone() {}

    /** Called when the connection has room again. */
    default void ready() {}
}
