// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;

/** A repeated field that is encoded while it is sent. It holds a number or a reference for each value. */
final class RepeatedField implements LargeMessage {
    private final int field;
    private final int count;
    private final IntFunction<Bytes> values;
    private long length;
    private long partBytesMax;
    private int next;

    RepeatedField(int field, int count, IntFunction<Bytes> values) {
        this.field = field;
        this.count = count;
        this.values = values;
        for (int i = 0; i < count; i++) {
            int size = size(values.apply(i));
            length += size;
            partBytesMax = Math.max(partBytesMax, size);
        }
    }

    private static int size(Bytes value) {
        return 1 + WireWriter.varintSize(value.length()) + value.length();
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public long partBytesMax() {
        return partBytesMax;
    }

    @Override
    public long heldBytes() {
        return (long) Long.BYTES * count;
    }

    @Override
    public void read(ByteBuffer target) {
        for (; next < count; next++) {
            var value = values.apply(next);
            if (target.remaining() < size(value)) {
                return;
            }
            var head = new WireWriter(16).rawVarint((long) field << 3 | 2).rawVarint(value.length());
            target.put(head.toBytes().asByteBuffer()).put(value.asByteBuffer());
        }
    }

    @Override
    public void release() {}
}
