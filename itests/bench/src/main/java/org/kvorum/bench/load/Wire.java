// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;

/** Writes protobuf fields. Field numbers must be below 16, so that the tag is one byte. */
public final class Wire {

    private static final int VARINT = 0;
    private static final int LENGTH_DELIMITED = 2;

    private Wire() {}

    public static void varint(ByteBuf out, long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            out.writeByte((int) ((rest & 0x7f) | 0x80));
            rest >>>= 7;
        }
        out.writeByte((int) rest);
    }

    public static int varintBytes(long value) {
        return (63 - Long.numberOfLeadingZeros(value | 1)) / 7 + 1;
    }

    public static void number(ByteBuf out, int field, long value) {
        out.writeByte(field << 3 | VARINT);
        varint(out, value);
    }

    public static int numberBytes(long value) {
        return 1 + varintBytes(value);
    }

    /** Writes the tag and the length of a string, bytes or message field; the caller writes the content. */
    public static void head(ByteBuf out, int field, int length) {
        out.writeByte(field << 3 | LENGTH_DELIMITED);
        varint(out, length);
    }

    /** Writes a string or bytes field. */
    public static void bytes(ByteBuf out, int field, byte[] content) {
        head(out, field, content.length);
        out.writeBytes(content);
    }

    /** Returns the size of a string, bytes or message field with a content of {@code length} bytes. */
    public static int fieldBytes(int length) {
        return 1 + varintBytes(length) + length;
    }
}
