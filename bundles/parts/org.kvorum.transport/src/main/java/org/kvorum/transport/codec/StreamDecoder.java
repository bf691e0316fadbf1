// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.codec;

import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;
import org.kvorum.raft.Message;

/** Decodes the frames of one connection. */
@FunctionalInterface
public interface StreamDecoder {
    /**
     * Reads all bytes of the buffer, which may end within a message, and passes on each complete message. Ignores link
     * heartbeats. Messages do not reference the buffer.
     *
     * @throws org.kvorum.bytes.wire.WireFormatException if the stream is malformed; the decoder must not be used again
     */
    void decode(ByteBuf in, Consumer<Message> messages);
}
