// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.gateway;

import java.io.InputStream;
import java.nio.ByteBuffer;
import org.kvorum.api.rpc.LargeMessage;

/** Reads the parts of a long message as one stream. */
final class PartsInput extends InputStream {
    private static final int PIECE_BYTES = 256 * 1024;

    private final LargeMessage message;
    private final ByteBuffer piece;
    private long remaining;

    PartsInput(LargeMessage message) {
        this.message = message;
        this.remaining = message.length();
        this.piece = ByteBuffer.allocate((int) Math.min(remaining, Math.max(PIECE_BYTES, message.partBytesMax())))
                .flip();
    }

    @Override
    public int read() {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        if (!piece.hasRemaining()) {
            if (remaining == 0) {
                return -1;
            }
            message.read(piece.clear());
            remaining -= piece.flip().remaining();
        }
        int count = Math.min(length, piece.remaining());
        piece.get(target, offset, count);
        return count;
    }
}
