// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

/**
 * The bytes of a {@code walpb.Record} before its data. They contain the record's length a second time, which
 * distinguishes a corrupt length from an incomplete record.
 */
final class RecordHeader {
    /** The maximum size of type, checksum and data length, with their tags. */
    static final int BYTES_MAX = 2 + 6 + 6;

    enum Verdict {
        /** The header is complete and matches the length of the frame. */
        SOUND,
        /** The bytes end within the header. */
        TRUNCATED,
        /** The header does not match the length. */
        WRONG
    }

    private static final RecordType[] TYPES = RecordType.values();

    private byte[] array = {};
    private int position;
    private int end;

    RecordType type = RecordType.NONE;
    int crc;
    /** The index in the array where the data starts. */
    int dataOffset;

    int dataLength;

    /**
     * Reads the header of a record of {@code recordBytes}, which starts at {@code from}. The array ends at {@code to}.
     */
    Verdict read(byte[] bytes, int from, int to, long recordBytes) {
        array = bytes;
        position = from;
        end = to;
        long typeNumber = field(1 << 3);
        long crcNumber = field(2 << 3);
        boolean withData = position - from < recordBytes;
        long dataBytes = withData ? field(3 << 3 | 2) : 0;
        if (position > end) {
            return Verdict.TRUNCATED;
        }
        if (typeNumber <= 0 || crcNumber >>> Integer.SIZE != 0) {
            return Verdict.WRONG;
        }
        if (dataBytes < 0 || position - from + dataBytes != recordBytes) {
            return Verdict.WRONG;
        }
        type = typeNumber < TYPES.length ? TYPES[(int) typeNumber] : RecordType.NONE;
        crc = (int) crcNumber;
        dataOffset = position;
        dataLength = (int) dataBytes;
        return Verdict.SOUND;
    }

    /**
     * Reads a number after its tag. Returns -1 for a different tag, and sets the position after the end if the bytes
     * are incomplete.
     */
    private long field(int tag) {
        if (position >= end) {
            position = end + 1;
            return -1;
        }
        if (array[position++] != tag) {
            return -1;
        }
        long value = 0;
        for (int shift = 0; shift <= Integer.SIZE; shift += 7) {
            if (position >= end) {
                position = end + 1;
                return -1;
            }
            byte next = array[position++];
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        return -1;
    }
}
