// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.codec;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;

/**
 * Reads a known number of bytes, which may be split between buffers. Each frame has its own array, so that slices of it
 * can be kept without another copy.
 */
final class FrameBytes {
    /**
     * The most memory to allocate in advance, because the length may be wrong. For a longer frame, the array grows
     * while the bytes arrive.
     */
    private static final int TRUSTED_BYTES = 1 << 20;

    private final long max;
    private byte[] array = new byte[0];
    private int filled;
    private int wanted;

    /** Creates a reader for frames of at most {@code max} bytes. */
    FrameBytes(long max) {
        this.max = max;
    }

    /** Starts a new frame with {@code length} bytes, an unsigned number from the network. */
    void want(long length) {
        if (length < 0 || max < length) {
            throw new WireFormatException(
                    "frame of " + Long.toUnsignedString(length) + " bytes, at most " + max + " are allowed");
        }
        wanted = (int) length;
        filled = 0;
        array = new byte[Math.min(wanted, TRUSTED_BYTES)];
    }

    /** Reads the missing bytes, as far as they are available. Returns whether the frame is complete. */
    boolean fill(ByteBuf in) {
        int count = Math.min(in.readableBytes(), wanted - filled);
        if (array.length - filled < count) {
            array = Arrays.copyOf(array, (int) Math.min(wanted, Math.max(2L * array.length, (long) filled + count)));
        }
        in.readBytes(array, filled, count);
        filled += count;
        return filled == wanted;
    }

    /** Returns the frame. Its array does not change afterwards. */
    Bytes take() {
        assert filled == wanted : filled + " of " + wanted;
        return Bytes.wrap(array, 0, wanted);
    }
}
