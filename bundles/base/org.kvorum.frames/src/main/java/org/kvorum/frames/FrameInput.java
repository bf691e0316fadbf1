// SPDX-License-Identifier: Apache-2.0
package org.kvorum.frames;

import java.util.Arrays;

/**
 * Received bytes with a position. Arrays need fewer steps for each byte than buffer classes, which matters before the
 * JVM has compiled them. Not thread-safe.
 *
 * <p>Numbers are big-endian. A method with an index does not move the position. Reading beyond the end is an error of
 * the caller.
 */
public final class FrameInput {
    private byte[] array;
    private int position;
    private int end;

    /** Creates an empty input, which grows as needed. */
    public FrameInput(int capacity) {
        array = new byte[capacity];
    }

    /** Creates an input that reads the array, without a copy. */
    public FrameInput(byte[] bytes) {
        array = bytes;
        end = bytes.length;
    }

    /** Returns the array behind this input. Adding bytes may replace it. */
    public byte[] array() {
        return array;
    }

    /** Returns how much memory this uses. */
    public int capacity() {
        return array.length;
    }

    /** Returns the index of the next byte. */
    public int position() {
        return position;
    }

    /** Sets the index of the next byte. */
    public void position(int index) {
        position = index;
    }

    /** Returns the index after the last byte. */
    public int end() {
        return end;
    }

    /** Returns the number of unread bytes. */
    public int remaining() {
        return end - position;
    }

    /** Reads one byte. */
    public int u8() {
        return array[position++] & 0xff;
    }

    /** Returns the byte at the index. */
    public int u8(int index) {
        return array[index] & 0xff;
    }

    /** Reads two bytes. */
    public int u16() {
        return u8() << 8 | u8();
    }

    /** Returns the three bytes at the index. */
    public int u24(int index) {
        return u8(index) << 16 | u8(index + 1) << 8 | u8(index + 2);
    }

    /** Returns the four bytes at the index. */
    public int i32(int index) {
        return u24(index) << 8 | u8(index + 3);
    }

    /** Reads four bytes. */
    public int i32() {
        position += 4;
        return i32(position - 4);
    }

    /** Reads {@code length} bytes into the target. */
    public void read(byte[] target, int offset, int length) {
        System.arraycopy(array, position, target, offset, length);
        position += length;
    }

    /** Removes everything. */
    public void clear() {
        position = 0;
        end = 0;
    }

    /**
     * Adds {@code length} bytes, which the caller then writes into {@link #array}. Returns the index of the first one.
     * This may move the unread bytes, and with them the position.
     */
    public int extend(int length) {
        ensureCapacity(length);
        end += length;
        return end - length;
    }

    /** Adds the next {@code length} bytes of another input. */
    public void add(FrameInput source, int length) {
        ensureCapacity(length);
        source.read(array, end, length);
        end += length;
    }

    private void ensureCapacity(int length) {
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
