// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;

/** Reads the fields of a protobuf message in a buffer, without copying and without moving the buffer's indexes. */
public final class WireReader {

    private ByteBuf in = Unpooled.EMPTY_BUFFER;
    private int position;
    private int end;
    private int field;
    private long number;
    private int start;
    private int length;

    public WireReader reset(ByteBuf in, int offset, int length) {
        this.in = in;
        this.position = offset;
        this.end = offset + length;
        return this;
    }

    /** Starts again inside the current message field of {@code outer}. */
    public WireReader enter(WireReader outer) {
        return reset(outer.in, outer.start, outer.length);
    }

    /** Moves to the next field; returns {@code false} at the end of the message. */
    public boolean next() {
        if (position >= end) {
            return false;
        }
        int tag = (int) varint();
        field = tag >>> 3;
        switch (tag & 7) {
            case 0 -> number = varint();
            case 1 -> {
                number = in.getLongLE(position);
                position += 8;
            }
            case 2 -> {
                length = (int) varint();
                start = position;
                position += length;
            }
            case 5 -> {
                number = in.getIntLE(position);
                position += 4;
            }
            default -> throw new IllegalArgumentException("not a protobuf message");
        }
        return true;
    }

    /** Moves to the next field with this number; returns {@code false} if there is none. */
    public boolean find(int wanted) {
        while (next()) {
            if (field == wanted) {
                return true;
            }
        }
        return false;
    }

    /** Returns the value of the next number field with this number, or 0. */
    public long findNumber(int wanted) {
        return find(wanted) ? number : 0;
    }

    /** Returns the content of a string, bytes or message field, without a copy. */
    public ByteBuffer content() {
        return in.nioBuffer(start, length);
    }

    public int field() {
        return field;
    }

    /** Returns the value of a number, boolean or enum. */
    public long number() {
        return number;
    }

    /** Returns the start of the content of a string, bytes or message field. */
    public int start() {
        return start;
    }

    public int length() {
        return length;
    }

    private long varint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            byte octet = in.getByte(position++);
            value |= (long) (octet & 0x7f) << shift;
            if (octet >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("varint of more than ten bytes");
    }
}
