// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import io.netty.buffer.ByteBuf;

/** Receives the body of a request in parts. The last call is either {@link #end} or {@link #aborted}. */
interface RequestBody {
    /** Receives a part. The caller owns the buffer; retain it to keep it. */
    void part(ByteBuf content);

    /** Called when the body is complete. */
    void end();

    /** Returns how much memory the received parts use. */
    default int bytes() {
        return 0;
    }

    /** Called when the connection has ended before the body was complete. */
    void aborted();
}
