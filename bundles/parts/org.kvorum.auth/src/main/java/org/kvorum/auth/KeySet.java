// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.HeapArrays;

/**
 * A set of keys: the union of ranges. Overlapping and adjacent ranges are merged, so that a check is one binary search.
 *
 * <pre>
 *   granted   [a ... f)   [f ... k)        [p .. q)   s          covers [c, h)?  yes
 *   merged    [a ........... k)            [p .. q)   [s, s0)    covers [c, p)?  no
 * </pre>
 */
final class KeySet {
    /** The objects of a permission here. A single key also needs a copy, as the end of its interval. */
    private static final int PERMISSION_BYTES = 64;

    private final List<KeyInterval> granted;
    private final List<KeyInterval> intervals;
    private final long heapBytes;

    /** Built for an empty range. That is rare, so they are not counted, and the garbage collector may take them. */
    private volatile SoftReference<@Nullable Trees> trees = new SoftReference<>(null);

    private record Trees(PermissionTree current, PermissionTree older) {}

    private KeySet(List<KeyInterval> granted, List<KeyInterval> intervals, long heapBytes) {
        this.granted = granted;
        this.intervals = intervals;
        this.heapBytes = heapBytes;
    }

    /** Returns the union of the ranges, which are in the order of a {@link PermissionTree}. */
    static KeySet of(Collection<KeyRange> ranges) {
        var granted = ranges.stream().map(KeyInterval::of).toList();
        var merged = new ArrayList<KeyInterval>();
        for (var next : granted.stream()
                .sorted(Comparator.comparing(KeyInterval::begin))
                .toList()) {
            var last = merged.isEmpty() ? null : merged.getLast();
            if (last == null || !last.reaches(next.begin())) {
                merged.add(next);
            } else if (!last.reaches(next.end())) {
                merged.set(merged.size() - 1, new KeyInterval(last.begin(), next.end()));
            }
        }
        return new KeySet(
                granted, merged, ranges.stream().mapToLong(KeySet::heapBytes).sum());
    }

    /** Returns the memory that a set needs for this range. */
    static long heapBytes(KeyRange range) {
        return PERMISSION_BYTES
                + (range.isSingle()
                        ? PERMISSION_BYTES + HeapArrays.bytes(range.key().length() + 1L)
                        : 0);
    }

    /** Returns the memory that the set needs in addition to its ranges. */
    long heapBytes() {
        return heapBytes;
    }

    /** Returns the ranges, sorted. */
    List<KeyRange> ranges() {
        return intervals.stream().map(KeyInterval::range).toList();
    }

    /** Returns whether the set contains all keys of the range. For an empty range, returns the verdict of etcd 3.7. */
    boolean covers(KeyRange range) {
        var candidate = containing(range.key());
        if (candidate == null || range.isSingle()) {
            return candidate != null;
        }
        return range.isEmpty()
                ? trees().current.permits(range)
                : candidate.reaches(range.isOpen() ? null : range.rangeEnd());
    }

    /** Returns whether the versions of etcd disagree on whether the set covers the range. */
    boolean isDisputed(KeyRange range) {
        return range.isEmpty() && trees().older.permits(range) != covers(range);
    }

    private Trees trees() {
        var known = trees.get();
        if (known == null) {
            known = new Trees(
                    new PermissionTree(granted, PermissionTree.ETCD_3_7),
                    new PermissionTree(granted, PermissionTree.ETCD_3_6));
            trees = new SoftReference<>(known);
        }
        return known;
    }

    /** Returns the end of the interval with the key, {@code null} if it is open. Without one, returns the next key. */
    @Nullable
    Bytes endAfter(Bytes key) {
        var interval = containing(key);
        return interval == null ? key.concat(KeyInterval.ZERO) : interval.end();
    }

    private @Nullable KeyInterval containing(Bytes key) {
        int low = 0;
        int high = intervals.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (intervals.get(middle).begin().compareTo(key) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        if (low == 0) {
            return null;
        }
        var candidate = intervals.get(low - 1);
        return candidate.endsAfter(key) ? candidate : null;
    }
}
