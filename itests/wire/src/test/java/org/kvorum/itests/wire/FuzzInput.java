// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Reads the choices of a fuzz target from its input. After the end, all numbers are 0, so every input has a meaning.
 */
public final class FuzzInput {
    private final byte[] bytes;
    private int position;

    public FuzzInput(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Returns an input that begins with the numbers, one byte each. */
    public static byte[] of(byte[] rest, int... numbers) {
        var out = new ByteArrayOutputStream();
        Arrays.stream(numbers).forEach(out::write);
        out.writeBytes(rest);
        return out.toByteArray();
    }

    public boolean hasMore() {
        return position < bytes.length;
    }

    public int u8() {
        return hasMore() ? bytes[position++] & 0xff : 0;
    }

    public int u16() {
        return u8() << 8 | u8();
    }

    /** Returns the next bytes; fewer at the end. */
    public byte[] take(int count) {
        int from = position;
        position += Math.min(count, bytes.length - from);
        return Arrays.copyOfRange(bytes, from, position);
    }

    public byte[] rest() {
        return take(bytes.length);
    }

    /** Passes on the rest as a network would: the next byte chooses the size of the pieces, 0 for one piece. */
    public void inPieces(Consumer<ByteBuf> receiver) {
        int size = u8();
        while (hasMore()) {
            receiver.accept(Unpooled.wrappedBuffer(size == 0 ? rest() : take(size)));
        }
    }
}
