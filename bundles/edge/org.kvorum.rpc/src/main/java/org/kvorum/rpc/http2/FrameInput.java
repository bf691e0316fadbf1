// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.http2;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * Received bytes with a position. Arrays need fewer steps for each byte than Netty's buffers, which matters before the
 * JVM has compiled them. Not thread-safe.
 *
 * <p>Reading beyond the end is an error of the caller.
 */
final class FrameInput {
    private byte[] array;
    private int position;
    private int end;

    FrameInput(int capacity) {
        array = new byte[capacity];
    }

    /** Returns how much memory this uses. */
    int capacity() {
        return array.length;
    }

    int position() {
        return position;
    }

    void position(int index) {
        position = index;
    }

    int end() {
        return end;
    }

    int remaining() {
        return end - position;
    }

    int u8() {
        return array[position++] & 0xff;
    }

    int u8(int index) {
        return array[index] & 0xff;
    }

    int u16() {
        return u8() << 8 | u8();
    }

    int u24(int index) {
        return u8(index) << 16 | u8(index + 1) << 8 | u8(index + 2);
    }

    int i32(int index) {
        return u24(index) << 8 | u8(index + 3);
    }

    int i32() {
        position += 4;
        return i32(position - 4);
    }

    void read(byte[] target, int offset, int length) {
        System.arraycopy(array, position, target, offset, length);
        position += length;
    }

    /** Removes everything. */
    void clear() {
        position = 0;
        end = 0;
    }

    /** Adds all readable bytes of the buffer. */
    void add(ByteBuf buffer) {
        int length = buffer.readableBytes();
        makeRoom(length);
        buffer.readBytes(array, end, length);
        end += length;
    }

    /** Adds the next {@code length} bytes of another input. */
    void add(FrameInput source, int length) {
        makeRoom(length);
        source.read(array, end, length);
        end += length;
    }

    private void makeRoom(int length) {
        if (end + length > array.length) {
            // Move no more bytes than that frees; otherwise, a reader that takes a few at a time would move all of them
            // each time.
            if (position > 0 && position >= remaining()) {
                System.arraycopy(array, position, array, 0, remaining());
                end -= position;
                position = 0;
            }
            if (end + length > array.length) {
                array = Arrays.copyOf(array, Math.max(end + length, 2 * array.length));
            }
        }
    }
}
