// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.Objects;
import java.util.TreeMap;

/**
 * The terms and sizes of the entries that are only on disk, and the checksums of the last ones. Needs one record for
 * each term and each megabyte.
 */
final class EvictedEntries {
    private static final long RUN_BYTES = 1 << 20;

    /** Consecutive entries of one term. */
    private record Run(long term, long bytesBefore) {}

    private final TreeMap<Long, Run> runs = new TreeMap<>();
    private long bytes;

    /** A ring, by index. */
    private int[] checksums = new int[0];

    private long firstWithChecksum;

    /** Adds the entry after the last one. */
    void add(Entry entry) {
        var last = runs.lastEntry();
        if (last == null
                || last.getValue().term() != entry.term()
                || RUN_BYTES <= bytes - last.getValue().bytesBefore()) {
            runs.put(entry.index(), new Run(entry.term(), bytes));
        }
        bytes += entry.heapBytes();
        if (checksums.length == 0) {
            checksums = new int[RaftLog.CHECKSUMS_MAX];
        }
        checksums[(int) (entry.index() % checksums.length)] = entry.checksum();
        firstWithChecksum = Math.max(firstWithChecksum, entry.index() + 1 - checksums.length);
    }

    int checksum(long index) {
        return index < firstWithChecksum ? 0 : checksums[(int) (index % checksums.length)];
    }

    long term(long index) {
        return runOf(index).term();
    }

    /** Returns the size of the entries from the index on, rounded up to whole runs. */
    long bytesFrom(long index) {
        return bytes - runOf(index).bytesBefore();
    }

    private Run runOf(long index) {
        return Objects.requireNonNull(runs.floorEntry(index)).getValue();
    }

    void truncateFrom(long index) {
        firstWithChecksum = Math.min(firstWithChecksum, index);
        var first = runs.ceilingEntry(index);
        if (first != null) {
            bytes = first.getValue().bytesBefore();
            runs.tailMap(index).clear();
        }
    }

    void dropBefore(long index) {
        var first = runs.floorKey(index);
        if (first != null) {
            runs.headMap(first).clear();
        }
    }
}
