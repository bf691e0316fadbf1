// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

/**
 * A set of keys: the union of ranges. Overlapping and adjacent ranges are merged, so that a check is one binary search.
 *
 * <pre>
 *   granted   [a ... f)   [f ... k)        [p .. q)   s          covers [c, h)?  yes
 *   merged    [a ........... k)            [p .. q)   [s, s0)    covers [c, p)?  no
 * </pre>
 */
final class KeySet {
    private static final Bytes ZERO = Bytes.of((byte) 0);

    private final List<Interval> intervals;

    /** The keys from {@code begin} up to, but without, {@code end}; {@code null} for no end. */
    private record Interval(Bytes begin, @Nullable Bytes end) {
        static Interval of(KeyRange range) {
            if (range.isOpen()) {
                return new Interval(range.key(), null);
            }
            // There is no key between k and k0.
            return new Interval(range.key(), range.isSingle() ? range.key().concat(ZERO) : range.rangeEnd());
        }

        boolean reaches(@Nullable Bytes other) {
            return end == null || (other != null && other.compareTo(end) <= 0);
        }
    }

    private KeySet(List<Interval> intervals) {
        this.intervals = intervals;
    }

    static KeySet of(Collection<KeyRange> ranges) {
        var merged = new ArrayList<Interval>();
        var sorted = ranges.stream()
                .map(Interval::of)
                .sorted(Comparator.comparing(Interval::begin))
                .toList();
        for (var next : sorted) {
            var last = merged.isEmpty() ? null : merged.getLast();
            if (last == null || !last.reaches(next.begin)) {
                merged.add(next);
            } else if (!last.reaches(next.end)) {
                merged.set(merged.size() - 1, new Interval(last.begin, next.end));
            }
        }
        return new KeySet(merged);
    }

    /** Returns the ranges, sorted. */
    List<KeyRange> ranges() {
        return intervals.stream()
                .map(interval -> new KeyRange(interval.begin, interval.end == null ? ZERO : interval.end))
                .toList();
    }

    /**
     * Returns whether the set contains all keys of the range. An empty range is covered if the set contains its first
     * key; etcd sometimes rejects it then.
     */
    boolean covers(KeyRange range) {
        var candidate = containing(range.key());
        return candidate != null
                && (range.isSingle() || range.isEmpty() || candidate.reaches(range.isOpen() ? null : range.rangeEnd()));
    }

    /** Returns the end of the interval with the key, {@code null} if it is open. Without one, returns the next key. */
    @Nullable
    Bytes endAfter(Bytes key) {
        var interval = containing(key);
        return interval == null ? key.concat(ZERO) : interval.end;
    }

    private @Nullable Interval containing(Bytes key) {
        int low = 0;
        int high = intervals.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (intervals.get(middle).begin.compareTo(key) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        if (low == 0) {
            return null;
        }
        var candidate = intervals.get(low - 1);
        return candidate.end == null || key.compareTo(candidate.end) < 0 ? candidate : null;
    }
}
