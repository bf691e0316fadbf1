// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;

/**
 * Memory for successive pages of a file, which is reused for the next ones. The system reads into a direct buffer. An
 * array of the same layout gets only the parts that Java code examines, so large values are verified and passed on
 * without a copy.
 *
 * <p>A buffer belongs to one cursor or one call, from {@link #take} to {@link #release}.
 */
final class PageBuffer {
    /** The longest read of several leaves. */
    static final int BLOCK_BYTES_MAX = 64 * 1024;

    /** The free buffers. It holds only as many as were in use at the same time. */
    private static final AtomicReferenceArray<@Nullable PageBuffer> FREE = new AtomicReferenceArray<>(32);

    private final ByteBuffer memory;
    private final ByteBuffer window;
    private final byte[] array;

    /** The position in the file of the first byte. */
    private long start;

    private int filled;

    /** The largest {@link #filled} since the buffer was taken. */
    private int written;

    /** Creates a buffer with space for a block and the overflow pages of its last leaf. */
    private PageBuffer(int pageBytes) {
        array = new byte[Math.max(2 * BLOCK_BYTES_MAX, pageBytes)];
        memory = ByteBuffer.allocateDirect(array.length).order(ByteOrder.LITTLE_ENDIAN);
        window = memory.duplicate();
    }

    /** Returns a buffer for pages of this size. Thread-safe. */
    static PageBuffer take(int pageBytes) {
        for (int i = 0; i < FREE.length(); i++) {
            var free = FREE.get(i);
            if (free != null && pageBytes <= free.array.length && FREE.compareAndSet(i, free, null)) {
                return free;
            }
        }
        return new PageBuffer(pageBytes);
    }

    /** Returns the buffer to the pool. Its pages become zeros, so that a reader that has kept them fails early. */
    void release() {
        Arrays.fill(array, 0, written, (byte) 0);
        memory.put(0, array, 0, written);
        written = 0;
        restart(0);
        int slot = 0;
        while (slot < FREE.length() && !FREE.compareAndSet(slot, null, this)) {
            slot++;
        }
    }

    /** Empties the buffer, for the bytes of the file from this position on. */
    void restart(long position) {
        start = position;
        filled = 0;
    }

    /** Returns the index of a position of the file, which must not be before the buffer. */
    int indexOf(long position) {
        return Math.toIntExact(position - start);
    }

    /** Returns the position in the file after the last byte. */
    long end() {
        return start + filled;
    }

    /** Returns the position in the file up to which the buffer has space. */
    long endMax() {
        return start + array.length;
    }

    /** Appends space up to a position of the file, and returns it for the caller to fill. */
    ByteBuffer extendTo(long position) {
        int from = filled;
        filled = indexOf(position);
        written = Math.max(written, filled);
        return window(from, filled - from);
    }

    /** Drops the bytes from a position of the file on. */
    void truncateTo(long position) {
        filled = indexOf(position);
    }

    /** Returns some bytes without a copy. The result is valid until the next call of any method. */
    ByteBuffer window(int index, int length) {
        return window.limit(index + length).position(index);
    }

    int intAt(int index) {
        return memory.getInt(index);
    }

    /** Copies some bytes to the same place in the array, and returns them. */
    Bytes onHeap(int index, int length) {
        memory.get(index, array, index, length);
        return Bytes.wrap(array, index, length);
    }
}
