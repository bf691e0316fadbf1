// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.Objects;
import java.util.TreeMap;

/** The terms and sizes of the entries that are only on disk. Needs one record for each term and each megabyte. */
final class EvictedEntries {
    private static final long RUN_BYTES = 1 << 20;

    /** Consecutive entries of one term. */
    private record Run(long term, long bytesBefore) {}

    private final TreeMap<Long, Run> runs = new TreeMap<>();
    private long bytes;

    /** Adds the entry after the last one. */
    void add(Entry entry) {
        var last = runs.lastEntry();
        if (last == null
                || last.getValue().term() != entry.term()
                || RUN_BYTES <= bytes - last.getValue().bytesBefore()) {
            runs.put(entry.index(), new Run(entry.term(), bytes));
        }
        bytes += entry.heapBytes();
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
