// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bytes.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;
import org.kvorum.bytes.Bytes;

/**
 * Writes one protobuf message into a growing array. If fields are written in ascending order, the bytes equal those of
 * other protobuf runtimes; etcd's hashes need that.
 *
 * <p>The plain methods omit a default value, as proto3 does; the {@code …Present} methods write it, as proto2 does for
 * a field that was set.
 */
public final class WireWriter {
    /** The largest size of a number in bytes. The writer reserves as much for each number. */
    public static final int VARINT_BYTES_MAX = 10;

    private static final byte[] COUNTING = {};

    private byte[] array;
    private int length;

    /** Creates a writer with space for {@code capacity} bytes; it grows as needed. */
    public WireWriter(int capacity) {
        this.array = new byte[Math.max(capacity, 16)];
    }

    private WireWriter() {
        this.array = COUNTING;
    }

    /** Returns how many bytes {@code body} writes, without writing them. */
    public static int sizeOf(Consumer<WireWriter> body) {
        var counter = new WireWriter();
        body.accept(counter);
        return counter.length;
    }

    /** Writes a varint field unless the value is 0. Negative numbers take ten bytes. */
    public WireWriter varint(int field, long value) {
        return value == 0 ? this : varintPresent(field, value);
    }

    /** Writes a varint field, also when it is 0. */
    public WireWriter varintPresent(int field, long value) {
        rawVarint((long) field << 3);
        rawVarint(value);
        return this;
    }

    /** Writes a bool field if it is true. */
    public WireWriter bool(int field, boolean value) {
        return value ? varintPresent(field, 1) : this;
    }

    /** Writes a bytes field unless it is empty. */
    public WireWriter bytes(int field, Bytes value) {
        return value.isEmpty() ? this : bytesPresent(field, value);
    }

    /** Writes a bytes field or an encoded message, also when it is empty. */
    public WireWriter bytesPresent(int field, Bytes value) {
        rawVarint(((long) field << 3) | 2);
        rawVarint(value.length());
        return raw(value);
    }

    /** Writes a string field unless it is empty. */
    public WireWriter string(int field, String value) {
        return value.isEmpty() ? this : bytesPresent(field, Bytes.wrap(value.getBytes(StandardCharsets.UTF_8)));
    }

    /** Writes an embedded message, also when it turns out empty; {@code body} writes its fields to this same writer. */
    @SuppressWarnings("ReferenceEquality")
    public WireWriter message(int field, Consumer<WireWriter> body) {
        rawVarint(((long) field << 3) | 2);
        int start = length;
        if (array == COUNTING) {
            body.accept(this);
            return rawVarint(length - start);
        }
        // Reserve one byte, which is enough for most lengths; otherwise move the message when its size is known.
        rawByte((byte) 0);
        body.accept(this);
        int size = length - start - 1;
        int extra = varintSize(size) - 1;
        if (extra > 0) {
            ensure(extra);
            System.arraycopy(array, start + 1, array, start + 1 + extra, size);
        }
        length = start;
        rawVarint(size);
        length += size;
        return this;
    }

    /**
     * Writes the tag and the length of an embedded message whose size is known; the caller writes its fields next.
     * Unlike {@link #message}, it moves nothing.
     */
    public WireWriter beginMessage(int field, int size) {
        return rawVarint(((long) field << 3) | 2).rawVarint(size);
    }

    /** Appends bytes as they are, with no tag and no length. */
    @SuppressWarnings("ReferenceEquality")
    public WireWriter raw(Bytes value) {
        if (array != COUNTING) {
            ensure(value.length());
            value.copyTo(array, length);
        }
        length += value.length();
        return this;
    }

    /** Appends a bare varint, with no tag. */
    @SuppressWarnings("ReferenceEquality")
    public WireWriter rawVarint(long value) {
        if (array == COUNTING) {
            length += varintSize(value);
            return this;
        }
        ensure(VARINT_BYTES_MAX);
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            array[length++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        array[length++] = (byte) rest;
        return this;
    }

    /** Returns how many bytes were written. */
    public int length() {
        return length;
    }

    /** Removes the content but keeps the array, for a writer that is reused and never exposes its bytes. */
    public WireWriter clear() {
        length = 0;
        return this;
    }

    /** Returns the array whose first {@link #length} bytes were written; it is valid until the next write. */
    public byte[] backingArray() {
        return array;
    }

    /** Returns the written bytes; do not use the writer afterwards. */
    public Bytes toBytes() {
        // Do not copy a nearly full array: that costs more than the few unused bytes.
        return array.length - length <= 16 ? Bytes.wrap(array, 0, length) : Bytes.wrap(Arrays.copyOf(array, length));
    }

    /**
     * Like {@link #toBytes}, but never copies. For a message that is sent and not stored, because the unused capacity
     * stays in memory with it.
     */
    public Bytes toBytesInPlace() {
        return Bytes.wrap(array, 0, length);
    }

    /** Returns how many bytes the value takes as a varint. */
    public static int varintSize(long value) {
        return Math.max(1, (Long.SIZE - Long.numberOfLeadingZeros(value) + 6) / 7);
    }

    private void rawByte(byte value) {
        ensure(1);
        array[length++] = value;
    }

    private void ensure(int more) {
        if (array.length - length < more) {
            array = Arrays.copyOf(array, Math.max(array.length * 2, length + more));
        }
    }
}
