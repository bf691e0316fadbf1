// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.IntBinaryOperator;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.KeyUsage;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.RangeRequest;

/** Reads ranges, with all of etcd's options. Thread-safe. */
final class RangeReads {
    /** The numbers of {@code SortOrder} in requests. */
    private static final int NONE = 0;

    private static final int ASCENDING = 1;
    private static final int DESCENDING = 2;

    /** The numbers of {@code SortTarget} in requests. */
    private static final int BY_KEY = 0;

    private static final int BY_VERSION = 1;
    private static final int BY_CREATE = 2;
    private static final int BY_MOD = 3;
    private static final int BY_VALUE = 4;

    /** The number of bytes of each value that are in memory while keys are sorted by value. */
    private static final int VALUE_HEAD_BYTES = 32;

    /** Fewer bytes of each value are used if all together would exceed this size. */
    private static final int VALUE_HEADS_BYTES = 8 << 20;

    private static final int VALUE_HEAD_BYTES_MIN = 7;

    private final RangeCounts counts = new RangeCounts();
    private final Records records;

    RangeReads(Records records) {
        this.records = records;
    }

    /**
     * Reads a range.
     *
     * @param snapshot the index; its revision goes into the header of the response
     * @param at the revision to read at
     * @param open whether later operations of a transaction can still add changes to that revision
     * @param lazy see {@link Records#pairs}
     * @throws RecordGoneException if a compaction deleted a record meanwhile
     */
    RangeResult.Rows read(PublishedState snapshot, long at, boolean open, boolean lazy, RangeRequest request) {
        var range = request.range();
        if (request.countOnly()) {
            return new RangeResult.Rows(snapshot.revision(), List.of(), false, count(snapshot, at, range));
        }
        // Later operations of the transaction may replace a pair. A compaction at the open revision then deletes it.
        long kept = open ? at - 1 : at;
        if (range.isSingle() && !filters(request)) {
            return readSingle(snapshot, at, kept, lazy, request);
        }
        long limit = Math.max(0, request.limit());
        long cut = limit > 0 && limit < Integer.MAX_VALUE - 1 && inIndexOrder(request) && !filters(request)
                ? limit + 1
                : Long.MAX_VALUE;
        var entries = new ArrayList<KeyEntry>();
        long count = collect(snapshot, at, range, cut, entries);
        if (filters(request)) {
            entries.removeIf(entry -> !passes(Objects.requireNonNull(entry.at(at)), request));
        }
        if (open) {
            // All other keys are as they were before the open revision, whatever it does to them later.
            entries.replaceAll(entry -> entry.last().mod() == at ? entry.last() : entry);
        }
        boolean more = limit > 0 && entries.size() > limit;
        var shown = new RowsAt(first(more ? (int) limit : entries.size(), entries, kept, request), kept);
        var kvs = request.keysOnly() ? records.pairsWithoutValue(shown, kept, lazy) : records.pairs(shown, kept, lazy);
        return new RangeResult.Rows(snapshot.revision(), kvs, more, count);
    }

    /** Estimates how many entries a read must visit. */
    static long estimate(PublishedState snapshot, RangeRequest request) {
        var range = request.range();
        if (range.isSingle()) {
            return 1;
        }
        boolean current = request.revision() <= 0 || request.revision() >= snapshot.revision();
        if (request.countOnly() && current) {
            return 1;
        }
        if (!current) {
            // a read at an old revision also visits keys deleted since, whose number is unknown
            return Integer.MAX_VALUE;
        }
        long keys = countLive(snapshot.root(), range);
        boolean cut = request.limit() > 0 && inIndexOrder(request) && !filters(request);
        return cut && request.limit() < keys ? request.limit() + 1 : keys;
    }

    /**
     * Visits every key of the range that existed at the revision, with its state at that time.
     *
     * @param visitor receives the states in key order; returns whether to continue
     */
    static boolean walk(PublishedState snapshot, long at, KeyRange range, Predicate<KeyState> visitor) {
        return walkEntries(snapshot, at, range, entry -> {
            var then = entry.at(at);
            return then == null || visitor.test(then);
        });
    }

    /** Visits the entry of every key of the range that existed at the revision. */
    static boolean walkEntries(PublishedState snapshot, long at, KeyRange range, IndexNode.Visitor visitor) {
        if (range.isEmpty()) {
            return true;
        }
        if (range.isSingle()) {
            var entry = snapshot.root().find(range.key());
            return entry == null || entry.at(at) == null || visitor.visit(entry);
        }
        var to = range.isOpen() ? null : range.rangeEnd();
        return at >= snapshot.revision()
                ? snapshot.root().walk(range.key(), to, true, visitor)
                : snapshot.root().walk(range.key(), to, false, entry -> entry.at(at) == null || visitor.visit(entry));
    }

    private RangeResult.Rows readSingle(
            PublishedState snapshot, long at, long kept, boolean lazy, RangeRequest request) {
        var entry = single(snapshot, at, request.key());
        if (entry == null) {
            return new RangeResult.Rows(snapshot.revision(), List.of(), false, 0);
        }
        var kvs = (lazy || records.isLarge(entry.valueBytes())) && !request.keysOnly()
                ? records.pairs(List.of(entry), kept, lazy)
                : List.of(encoded(entry, request));
        return new RangeResult.Rows(snapshot.revision(), kvs, false, 1);
    }

    private Bytes encoded(KeyState row, RangeRequest request) {
        return request.keysOnly() ? records.readWithoutValue(row) : records.read(row);
    }

    private static @Nullable KeyState single(PublishedState snapshot, long at, Bytes key) {
        var entry = snapshot.root().find(key);
        return entry == null ? null : entry.at(at);
    }

    private static long count(PublishedState snapshot, long at, KeyRange range) {
        if (at >= snapshot.revision()) {
            return countLive(snapshot.root(), range);
        }
        var count = new long[1];
        walkEntries(snapshot, at, range, entry -> {
            count[0]++;
            return true;
        });
        return count[0];
    }

    /** Returns the number and size of the existing keys of a range. */
    static KeyUsage usage(IndexNode root, KeyRange range) {
        if (range.isEmpty()) {
            return new KeyUsage(0, 0);
        }
        if (range.isSingle()) {
            var entry = root.findLive(range.key());
            return entry == null ? new KeyUsage(0, 0) : new KeyUsage(1, entry.liveBytes());
        }
        var to = range.isOpen() ? null : range.rangeEnd();
        return new KeyUsage(root.countLive(range.key(), to), root.measureLive(range.key(), to));
    }

    private static long countLive(IndexNode root, KeyRange range) {
        if (range.isEmpty()) {
            return 0;
        }
        if (range.isSingle()) {
            return root.findLive(range.key()) == null ? 0 : 1;
        }
        return root.countLive(range.key(), range.isOpen() ? null : range.rangeEnd());
    }

    /** Collects up to {@code cut} rows; returns the total number of rows. */
    private long collect(PublishedState snapshot, long at, KeyRange range, long cut, List<KeyEntry> rows) {
        boolean all = walkEntries(snapshot, at, range, entry -> {
            rows.add(entry);
            return rows.size() < cut;
        });
        if (all) {
            return rows.size();
        }
        return at >= snapshot.revision()
                ? countLive(snapshot.root(), range)
                : counts.count(at, range, part -> count(snapshot, at, part));
    }

    private static boolean passes(KeyState row, RangeRequest request) {
        return within(row.mod(), request.minModRevision(), request.maxModRevision())
                && within(row.create(), request.minCreateRevision(), request.maxCreateRevision());
    }

    /** Returns whether the revision is between the bounds; a bound of 0 is no limit. */
    private static boolean within(long revision, long min, long max) {
        return (max == 0 || revision <= max) && (min == 0 || min <= revision);
    }

    /**
     * Returns the first entries in the requested order, in a list that keeps no others alive. Creates no object for
     * each entry, because there may be millions.
     */
    private List<KeyEntry> first(int count, List<KeyEntry> entries, long kept, RangeRequest request) {
        boolean descending = request.sortOrder() == DESCENDING;
        if (request.sortTarget() == BY_KEY) {
            if (descending) {
                Collections.reverse(entries);
            }
            return Arrays.asList(entries.subList(0, count).toArray(new KeyEntry[0]));
        }
        var rows = new RowsAt(entries, kept);
        var ascending = switch (request.sortTarget()) {
            case BY_VERSION -> byNumber(rows, KeyState::version);
            case BY_CREATE -> byNumber(rows, KeyState::create);
            case BY_MOD -> byNumber(rows, KeyState::mod);
            case BY_VALUE -> byValue(rows, kept);
            default -> byNumber(rows, row -> 0);
        };
        var order = RowOrder.of(rows.size(), descending ? (one, other) -> ascending.applyAsInt(other, one) : ascending);
        var first = new KeyEntry[count];
        Arrays.setAll(first, i -> entries.get(order[i]));
        return Arrays.asList(first);
    }

    private static IntBinaryOperator byNumber(List<KeyState> rows, ToLongFunction<KeyState> number) {
        var numbers = rows.stream().mapToLong(number).toArray();
        return (one, other) -> Long.compare(numbers[one], numbers[other]);
    }

    /** Compares the first bytes of the values, which fit into memory. Reads whole values only if those are equal. */
    private IntBinaryOperator byValue(List<KeyState> rows, long kept) {
        int head = Math.max(VALUE_HEAD_BYTES_MIN, Math.min(VALUE_HEAD_BYTES, VALUE_HEADS_BYTES / (rows.size() + 1)));
        // For each row: the head, padded with zeros, and the length of the value, or the width if it is longer.
        int width = head + 1;
        var heads = new byte[Math.multiplyExact(rows.size(), width)];
        int at = 0;
        for (var pair : records.pairs(rows, kept, false)) {
            var value = RecordCodec.value(pair);
            value.slice(0, Math.min(head, value.length())).copyTo(heads, at);
            heads[at + head] = (byte) Math.min(width, value.length());
            at += width;
        }
        return (one, other) -> {
            int order = Arrays.compareUnsigned(
                    heads, one * width, (one + 1) * width, heads, other * width, (other + 1) * width);
            return order != 0 || heads[one * width + head] < width
                    ? order
                    : value(rows.get(one)).compareTo(value(rows.get(other)));
        };
    }

    private Bytes value(KeyState row) {
        return RecordCodec.value(records.read(row));
    }

    /**
     * Returns whether etcd stops at the limit in index order. It also does so for some sort targets that would need all
     * rows, and clients may rely on the result.
     */
    private static boolean inIndexOrder(RangeRequest request) {
        return request.sortOrder() == NONE || (request.sortOrder() == ASCENDING && request.sortTarget() == BY_KEY);
    }

    private static boolean filters(RangeRequest request) {
        return request.maxModRevision() != 0
                || request.minModRevision() != 0
                || request.maxCreateRevision() != 0
                || request.minCreateRevision() != 0;
    }
}
