// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.http2;

import java.util.Arrays;

/** Collects bytes to send, in an array for the same reason as {@link FrameInput}. Not thread-safe. */
final class FrameOutput {
    private byte[] array;
    private int length;

    FrameOutput(int capacity) {
        array = new byte[capacity];
    }

    byte[] array() {
        return array;
    }

    int length() {
        return length;
    }

    void clear() {
        length = 0;
    }

    void u8(int value) {
        makeRoom(1);
        array[length++] = (byte) value;
    }

    void u16(int value) {
        u8(value >>> 8);
        u8(value);
    }

    void i32(int value) {
        makeRoom(4);
        length += 4;
        i32(length - 4, value);
    }

    void i32(int index, int value) {
        array[index] = (byte) (value >>> 24);
        array[index + 1] = (byte) (value >>> 16);
        array[index + 2] = (byte) (value >>> 8);
        array[index + 3] = (byte) value;
    }

    void bytes(byte[] source, int offset, int count) {
        makeRoom(count);
        System.arraycopy(source, offset, array, length, count);
        length += count;
    }

    /** Begins a frame with a content of unknown length. Returns the value for {@link #endFrame}. */
    int beginFrame() {
        makeRoom(Frames.HEADER_BYTES);
        length += Frames.HEADER_BYTES;
        return length - Frames.HEADER_BYTES;
    }

    /** Writes the header of the frame that was begun at {@code start}. */
    void endFrame(int start, int type, int flags, int stream) {
        header(start, length - start - Frames.HEADER_BYTES, type, flags, stream);
    }

    /** Removes the frame that was begun at {@code start}, and returns its content. */
    byte[] removeFrame(int start) {
        var content = Arrays.copyOfRange(array, start + Frames.HEADER_BYTES, length);
        length = start;
        return content;
    }

    /** Writes the header of a frame whose content follows. */
    void frame(int contentLength, int type, int flags, int stream) {
        header(beginFrame(), contentLength, type, flags, stream);
    }

    private void header(int start, int contentLength, int type, int flags, int stream) {
        i32(start, contentLength << 8 | type);
        array[start + 4] = (byte) flags;
        i32(start + 5, stream);
    }

    private void makeRoom(int count) {
        if (length + count > array.length) {
            array = Arrays.copyOf(array, Math.max(length + count, 2 * array.length));
        }
    }
}
