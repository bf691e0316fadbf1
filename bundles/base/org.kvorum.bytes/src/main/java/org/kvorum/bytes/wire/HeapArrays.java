// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bytes.wire;

/**
 * Estimates how much heap a byte array takes under G1, with the regions of 1 MiB that the launcher sets. It does not
 * query the JVM, so that all members and the simulator count the same.
 */
public final class HeapArrays {
    private static final long REGION_BYTES = 1 << 20;
    private static final long HEADER_BYTES = 16;

    /** Up to this length, less than 0.4 % is lost, which the reserve covers. */
    private static final long SHORT_BYTES = 4096;

    private HeapArrays() {}

    /**
     * Returns the length, plus the space that no other object can use because of the array; without its header.
     *
     * <p>An array of more than half a region gets whole regions. A smaller one never spans two, so each region may end
     * with a gap of almost its size. The arrays in the rest of the region are charged for that gap.
     */
    public static long bytes(long length) {
        if (length <= SHORT_BYTES) {
            return length;
        }
        long size = HEADER_BYTES + length;
        long taken = size <= REGION_BYTES / 2
                ? size * REGION_BYTES / (REGION_BYTES - size)
                : (size + REGION_BYTES - 1) / REGION_BYTES * REGION_BYTES;
        return taken - HEADER_BYTES;
    }

    /** Returns the part of {@link #bytes} that is lost only if the objects lie in an unfavourable order. */
    public static long gapBytes(long length) {
        return HEADER_BYTES + length <= REGION_BYTES / 2 ? bytes(length) - length : 0;
    }
}
