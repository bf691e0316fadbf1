// SPDX-License-Identifier: Apache-2.0
package org.kvorum.frames;

import java.nio.charset.StandardCharsets;

/** Writes the parts of header blocks (HPACK, RFC 7541), without Huffman coding. */
public final class Hpack {
    private Hpack() {}

    /** Sets the size of the peer's table to zero. This may only begin a header block. */
    public static void emptyTable(FrameOutput out) {
        integer(out, 0x20, 5, 0);
    }

    /** Writes a field that does not enter the peer's table. The name must be in lower case; the value becomes UTF-8. */
    public static void literal(FrameOutput out, String name, String value) {
        literal(out, name.getBytes(StandardCharsets.US_ASCII), value.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a field that does not enter the peer's table. */
    public static void literal(FrameOutput out, byte[] name, byte[] value) {
        out.u8(0);
        string(out, name);
        string(out, value);
    }

    /** Writes a name or a value, with its length. */
    public static void string(FrameOutput out, byte[] bytes) {
        integer(out, 0, 7, bytes.length);
        out.bytes(bytes, 0, bytes.length);
    }

    /** Writes a number that begins in the lowest {@code bits} of a byte whose other bits are {@code pattern}. */
    public static void integer(FrameOutput out, int pattern, int bits, int value) {
        int max = (1 << bits) - 1;
        if (value < max) {
            out.u8(pattern | value);
            return;
        }
        out.u8(pattern | max);
        int rest = value - max;
        while (rest >= 0x80) {
            out.u8((rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        out.u8(rest);
    }
}
