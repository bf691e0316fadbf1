// SPDX-License-Identifier: Apache-2.0
package org.kvorum.frames;

import java.util.Arrays;

/** Collects bytes to send, in an array for the same reason as {@link FrameInput}. Not thread-safe. */
public final class FrameOutput {
    private byte[] array;
    private int length;

    /** Creates an empty output, which grows as needed. */
    public FrameOutput(int capacity) {
        array = new byte[capacity];
    }

    /** Returns the array whose first {@link #length} bytes are the output. Writing may replace it. */
    public byte[] array() {
        return array;
    }

    /** Returns the number of written bytes. */
    public int length() {
        return length;
    }

    /** Removes everything. */
    public void clear() {
        length = 0;
    }

    /** Writes one byte. */
    public void u8(int value) {
        ensureCapacity(1);
        array[length++] = (byte) value;
    }

    /** Writes two bytes, big-endian. */
    public void u16(int value) {
        u8(value >>> 8);
        u8(value);
    }

    /** Writes four bytes, big-endian. */
    public void i32(int value) {
        ensureCapacity(4);
        length += 4;
        i32(length - 4, value);
    }

    /** Overwrites the four bytes at the index. */
    public void i32(int index, int value) {
        array[index] = (byte) (value >>> 24);
        array[index + 1] = (byte) (value >>> 16);
        array[index + 2] = (byte) (value >>> 8);
        array[index + 3] = (byte) value;
    }

    /** Writes a part of an array. */
    public void bytes(byte[] source, int offset, int count) {
        ensureCapacity(count);
        System.arraycopy(source, offset, array, length, count);
        length += count;
    }

    /** Begins a frame with a content of unknown length. Returns the value for {@link #endFrame}. */
    public int beginFrame() {
        ensureCapacity(Frames.HEADER_BYTES);
        length += Frames.HEADER_BYTES;
        return length - Frames.HEADER_BYTES;
    }

    /** Writes the header of the frame that was begun at {@code start}. */
    public void endFrame(int start, int type, int flags, int stream) {
        header(start, length - start - Frames.HEADER_BYTES, type, flags, stream);
    }

    /** Removes the frame that was begun at {@code start}, and returns its content. */
    public byte[] removeFrame(int start) {
        var content = Arrays.copyOfRange(array, start + Frames.HEADER_BYTES, length);
        length = start;
        return content;
    }

    /** Writes the header of a frame whose content follows. */
    public void frame(int contentLength, int type, int flags, int stream) {
        header(beginFrame(), contentLength, type, flags, stream);
    }

    private void header(int start, int contentLength, int type, int flags, int stream) {
        i32(start, contentLength << 8 | type);
        array[start + 4] = (byte) flags;
        i32(start + 5, stream);
    }

    private void ensureCapacity(int count) {
        if (length + count > array.length) {
            array = Arrays.copyOf(array, Math.max(length + count, 2 * array.length));
        }
    }
}
