// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

/**
 * The length field before each record: the low 56 bits have the record's length, the top byte has a flag and the number
 * of padding bytes.
 *
 * <p>The format is that of etcd's WAL.
 */
final class Frame {
    /** The size of the length field. The length of every frame is a multiple of it. */
    static final int LENGTH_BYTES = 8;

    /** The unit that a disk writes completely or not at all. */
    static final int SECTOR_BYTES = 512;

    private static final int TOP_SHIFT = 56;
    private static final long RECORD_MASK = (1L << TOP_SHIFT) - 1;
    private static final int PADDED = 0x80;

    private Frame() {}

    static int padBytes(int recordBytes) {
        return -recordBytes & (LENGTH_BYTES - 1);
    }

    static long lengthField(int recordBytes) {
        int pad = padBytes(recordBytes);
        return pad == 0 ? recordBytes : recordBytes | (long) (PADDED | pad) << TOP_SHIFT;
    }

    static long recordBytes(long lengthField) {
        return lengthField & RECORD_MASK;
    }

    /** Returns whether the length field is valid. */
    static boolean isValid(long lengthField) {
        long record = recordBytes(lengthField);
        int pad = (int) (-record & (LENGTH_BYTES - 1));
        int top = (int) (lengthField >>> TOP_SHIFT);
        return record > 0 && top == (pad == 0 ? 0 : PADDED | pad);
    }
}
