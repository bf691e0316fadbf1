// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.HeapArrays;

/**
 * The numbers of keys in ranges at old revisions. Each page of a read reports how many keys remain, but the index knows
 * that only for the current revision. Here a page finds the number of the page before, and counts only the keys between
 * the two. So all pages together take linear time. Thread-safe.
 */
final class RangeCounts {
    private static final long BYTES_MAX = 1 << 20;
    private static final int ENTRY_BYTES = 192;

    private final NavigableMap<Start, Long> counts = new TreeMap<>(
            Comparator.comparingLong(Start::revision).thenComparing(Start::end).thenComparing(Start::key));

    /** The oldest first. */
    private final Queue<Start> added = new ArrayDeque<>();

    private long bytes;

    private record Start(long revision, Bytes end, Bytes key) {
        long bytes() {
            return ENTRY_BYTES + HeapArrays.bytes(end.length()) + HeapArrays.bytes(key.length());
        }
    }

    /**
     * Returns the number of keys in a range that is neither empty nor a single key.
     *
     * @param revision a complete revision, whose keys never change
     * @param counter counts the keys of a range at that revision one by one
     */
    long count(long revision, KeyRange range, ToLongFunction<KeyRange> counter) {
        var start = new Start(revision, range.rangeEnd().compact(), range.key().compact());
        var known = before(start);
        if (known != null && known.getKey().equals(start)) {
            return known.getValue();
        }
        var between = known == null ? range : new KeyRange(known.getKey().key(), start.key());
        long count = known == null || between.isOpen()
                ? counter.applyAsLong(range)
                : known.getValue() - counter.applyAsLong(between);
        add(start, count);
        return count;
    }

    private synchronized Map.@Nullable Entry<Start, Long> before(Start start) {
        return counts.subMap(new Start(start.revision(), start.end(), Bytes.EMPTY), true, start, true)
                .lastEntry();
    }

    private synchronized void add(Start start, long count) {
        if (counts.put(start, count) == null) {
            added.add(start);
            bytes += start.bytes();
        }
        while (bytes > BYTES_MAX && added.size() > 1) {
            var oldest = added.remove();
            counts.remove(oldest);
            bytes -= oldest.bytes();
        }
    }
}
