// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.xodus;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import jetbrains.exodus.ArrayByteIterable;
import jetbrains.exodus.ByteIterable;
import jetbrains.exodus.env.Store;
import jetbrains.exodus.env.Transaction;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.CorruptStoreException;

/**
 * The records of a bucket. Xodus cannot store a record that is larger than one of its log files, so large values are
 * divided into pieces. The record contains the first piece; a second tree contains the other pieces and the length of
 * the value.
 *
 * <pre>
 *   records:  key      first piece
 *   pieces:   0, key   length of the value
 *             1, key   second piece
 *             2, key   third piece
 * </pre>
 *
 * <p>Xodus has no checksums, so each value ends with the CRC-32C of its key and itself.
 *
 * @param pieces {@code null} if the bucket never had a large value
 */
record Tree(Store records, @Nullable Store pieces) {
    static final int PIECE_BYTES = 1 << 20;

    /** Returns whether the value needs more than one piece. */
    static boolean isLarge(Bytes value) {
        return PIECE_BYTES < value.length() + Integer.BYTES;
    }

    @Nullable
    Bytes get(Transaction transaction, Bytes key) {
        var record = records.get(transaction, iterable(key));
        return record == null ? null : value(transaction, key, record);
    }

    /** Returns the checked value of the key from its record, and from its pieces if it is large. */
    Bytes value(Transaction transaction, Bytes key, ByteIterable record) {
        var stored = joined(transaction, key, record);
        int length = stored.length - Integer.BYTES;
        if (length < 0 || ByteBuffer.wrap(stored).getInt(length) != checksum(key, stored, length)) {
            throw new CorruptStoreException(
                    "the checksum of a record in " + records.getEnvironment().getLocation() + " does not match");
        }
        return Bytes.wrap(stored, 0, length);
    }

    /** Checks the number of all records that a cursor has found, because the nodes of a tree have no checksum. */
    void checkCount(Transaction transaction, long found) {
        long written = records.count(transaction);
        if (found != written) {
            throw new CorruptStoreException("the bucket " + records.getName() + " in "
                    + records.getEnvironment().getLocation() + " has " + found + " records instead of " + written);
        }
    }

    private static int checksum(Bytes key, byte[] value, int length) {
        var crc = new CRC32C();
        crc.update(key.toByteArray());
        crc.update(value, 0, length);
        return (int) crc.getValue();
    }

    private byte[] joined(Transaction transaction, Bytes key, ByteIterable record) {
        var others = pieces;
        int length = record.getLength() == PIECE_BYTES ? lengthInPieces(transaction, key) : 0;
        if (others == null || length == 0) {
            var array = record.getBytesUnsafe();
            // A longer array is a page of the cache.
            return array.length == record.getLength() ? array : Arrays.copyOf(array, record.getLength());
        }
        var value = new byte[length];
        var piece = record;
        for (int number = 1; ; number++) {
            int start = (number - 1) * PIECE_BYTES;
            System.arraycopy(piece.getBytesUnsafe(), 0, value, start, piece.getLength());
            if (length - start <= PIECE_BYTES) {
                return value;
            }
            piece = others.get(transaction, pieceKey(number, key));
            if (piece == null) {
                throw new CorruptStoreException("chunk " + number + " of a large value in "
                        + records.getEnvironment().getLocation() + " is missing");
            }
        }
    }

    /** Puts a record. For a value larger than a piece, the tree must have a second tree for pieces. */
    void put(Transaction transaction, Bytes key, Bytes plain) {
        int length = plain.length() + Integer.BYTES;
        var value = new byte[length];
        plain.copyTo(value, 0);
        ByteBuffer.wrap(value).putInt(plain.length(), checksum(key, value, plain.length()));
        deletePieces(transaction, key);
        if (length <= PIECE_BYTES || pieces == null) {
            records.put(transaction, iterable(key), new ArrayByteIterable(value));
            return;
        }
        records.put(transaction, iterable(key), new ArrayByteIterable(value, PIECE_BYTES));
        pieces.put(transaction, pieceKey(0, key), iterable(Bytes.bigEndian(length)));
        int last = (length - 1) / PIECE_BYTES;
        for (int number = 1; number <= last; number++) {
            int start = number * PIECE_BYTES;
            int end = number < last ? start + PIECE_BYTES : length;
            pieces.put(transaction, pieceKey(number, key), iterable(Bytes.wrap(value, start, end - start)));
        }
    }

    void delete(Transaction transaction, Bytes key) {
        deletePieces(transaction, key);
        records.delete(transaction, iterable(key));
    }

    private void deletePieces(Transaction transaction, Bytes key) {
        if (pieces != null) {
            int number = 0;
            while (pieces.delete(transaction, pieceKey(number, key))) {
                number++;
            }
        }
    }

    /** Returns the length of a divided value; 0 if the value is not divided. */
    private int lengthInPieces(Transaction transaction, Bytes key) {
        var length = pieces == null ? null : pieces.get(transaction, pieceKey(0, key));
        return length == null ? 0 : (int) bytes(length).longAt(0);
    }

    private static ByteIterable pieceKey(int number, Bytes key) {
        return iterable(Bytes.bigEndian(number).concat(key));
    }

    static Bytes bytes(ByteIterable iterable) {
        return Bytes.wrap(Arrays.copyOf(iterable.getBytesUnsafe(), iterable.getLength()));
    }

    static ByteIterable iterable(Bytes bytes) {
        return new ArrayByteIterable(bytes.toByteArray());
    }
}
