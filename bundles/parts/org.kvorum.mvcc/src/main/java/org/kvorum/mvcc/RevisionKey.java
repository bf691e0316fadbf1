// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.CorruptStoreException;

/**
 * The key of a record in the backend: main revision, an underscore, sub revision; one more byte marks a deletion. As
 * bytes it sorts in the order of the changes.
 *
 * <p>The format is that of etcd's package {@code mvcc}.
 *
 * @param main the revision
 * @param sub the position in the revision
 * @param tombstone whether the record is a deletion
 */
record RevisionKey(long main, int sub, boolean tombstone) {
    /** The encoded length without the mark of a deletion. */
    static final int LENGTH = Long.BYTES + 1 + Long.BYTES;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final byte SEPARATOR = '_';
    private static final byte TOMBSTONE = 't';

    static RevisionKey decode(Bytes encoded) {
        if (encoded.length() < LENGTH || LENGTH + 1 < encoded.length()) {
            throw new CorruptStoreException("a record has the key 0x" + encoded.toHex() + ", which is not a revision");
        }
        return new RevisionKey(main(encoded), (int) encoded.longAt(Long.BYTES + 1), encoded.length() > LENGTH);
    }

    /** Returns only the main revision; cheaper than decoding everything. */
    static long main(Bytes encoded) {
        return encoded.longAt(0);
    }

    /** Returns a key that sorts before all other records of the revision. */
    static Bytes start(long main) {
        return encode(main, 0, false);
    }

    static Bytes encode(long main, int sub, boolean tombstone) {
        var array = new byte[tombstone ? LENGTH + 1 : LENGTH];
        write(main, sub, array, 0);
        if (tombstone) {
            array[LENGTH] = TOMBSTONE;
        }
        return Bytes.wrap(array);
    }

    /** Writes the key of a put into the array. */
    static void write(long main, int sub, byte[] target, int at) {
        LONG.set(target, at, main);
        target[at + Long.BYTES] = SEPARATOR;
        LONG.set(target, at + Long.BYTES + 1, (long) sub);
    }

    Bytes encode() {
        return encode(main, sub, tombstone);
    }
}
