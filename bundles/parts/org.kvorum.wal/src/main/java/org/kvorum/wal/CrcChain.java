// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import java.util.zip.CRC32C;

/**
 * The CRC-32C that is chained through the records of a log.
 *
 * <p>The JDK's implementation always starts at zero. Combining its results takes 180 ns for a record of 300 bytes,
 * while the checksum itself takes 25 ns. Instead, this class first feeds the four bytes that lead to the wanted start
 * value.
 */
final class CrcChain {
    /** The reversed Castagnoli polynomial. */
    private static final int POLYNOMIAL = 0x82F63B78;

    private final CRC32C crc = new CRC32C();

    /** Continues from the value. */
    void restart(int value) {
        crc.reset();
        if (value == 0) {
            return;
        }
        // Compute the four bytes. After them, the register must be the complement of the value. Undo 32 steps of the
        // CRC; the difference from the initial register, which is all ones, is the four bytes.
        int register = ~value;
        for (int step = 0; step < Integer.SIZE; step++) {
            register = register < 0 ? (register ^ POLYNOMIAL) << 1 | 1 : register << 1;
        }
        int bytes = ~register;
        for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
            crc.update(bytes >>> shift);
        }
        assert value() == value;
    }

    void update(byte[] array, int offset, int length) {
        crc.update(array, offset, length);
    }

    /** Returns the checksum of all data so far. */
    int value() {
        return (int) crc.getValue();
    }
}
