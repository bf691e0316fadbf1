// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.rpc;

import java.nio.ByteBuffer;
import org.kvorum.bytes.Bytes;

/** A large message after some fields that are in memory. */
final class HeadedMessage implements LargeMessage {
    private final Bytes head;
    private final LargeMessage rest;
    private boolean begun;

    HeadedMessage(Bytes head, LargeMessage rest) {
        this.head = head;
        this.rest = rest;
    }

    @Override
    public long length() {
        return head.length() + rest.length();
    }

    @Override
    public long partBytesMax() {
        return head.length() + rest.partBytesMax();
    }

    @Override
    public long heldBytes() {
        return head.length() + rest.heldBytes();
    }

    @Override
    public void read(ByteBuffer target) {
        if (!begun) {
            begun = true;
            target.put(head.asByteBuffer());
        }
        rest.read(target);
    }

    @Override
    public void rewind() {
        begun = false;
        rest.rewind();
    }

    @Override
    public void release() {
        rest.release();
    }
}
