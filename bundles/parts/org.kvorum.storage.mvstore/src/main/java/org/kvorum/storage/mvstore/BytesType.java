// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.mvstore;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;
import org.kvorum.bytes.Bytes;

/**
 * The file format of keys and values: the length and bytes of each one, then a checksum over all of a page, because
 * MVStore has no checksum over the content of pages.
 */
final class BytesType extends BasicDataType<Bytes> {
    static final BytesType INSTANCE = new BytesType();

    /** The heap size of the object and its array header. */
    private static final int OBJECT_BYTES = 48;

    private BytesType() {}

    @Override
    public int getMemory(Bytes bytes) {
        return OBJECT_BYTES + bytes.length();
    }

    @Override
    public int compare(Bytes one, Bytes other) {
        return one.compareTo(other);
    }

    @Override
    public void write(WriteBuffer buffer, Bytes bytes) {
        buffer.putVarInt(bytes.length());
        buffer.put(bytes.asByteBuffer());
    }

    @Override
    public Bytes read(ByteBuffer buffer) {
        int length = DataUtils.readVarInt(buffer);
        if (length < 0 || buffer.remaining() < length) {
            throw MvFile.corrupt("a key or value of " + length + " bytes does not fit into its page");
        }
        var array = new byte[length];
        buffer.get(array);
        return Bytes.wrap(array);
    }

    @Override
    public void write(WriteBuffer buffer, Object storage, int count) {
        int start = buffer.position();
        super.write(buffer, storage, count);
        buffer.putInt(checksum(buffer.getBuffer(), start, buffer.position()));
    }

    @Override
    public void read(ByteBuffer buffer, Object storage, int count) {
        int start = buffer.position();
        super.read(buffer, storage, count);
        int computed = checksum(buffer, start, buffer.position());
        if (buffer.getInt() != computed) {
            throw MvFile.corrupt("the checksum of a page does not match");
        }
    }

    @Override
    public Bytes[] createStorage(int size) {
        return new Bytes[size];
    }

    private static int checksum(ByteBuffer buffer, int from, int to) {
        var checksum = new CRC32C();
        checksum.update(buffer.duplicate().limit(to).position(from));
        return (int) checksum.getValue();
    }
}
