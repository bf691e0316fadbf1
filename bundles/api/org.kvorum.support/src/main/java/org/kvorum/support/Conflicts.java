// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.RequestOp;

/**
 * Checks one branch of a transaction: it must not put a key twice, nor put a key that it also deletes.
 *
 * <p>The operations are visited in etcd's order: first the deletes of a level, then its nested transactions, then its
 * puts. A put conflicts with the operations before it, so it does not see a delete in a later nested transaction. It
 * does not see the other branch of a transaction either, because only one of them runs.
 *
 * <p>Each operation blocks a range of the sorted keys of all puts, and a Fenwick tree counts how often each key is
 * blocked. The smaller branch of a nested transaction is visited first, and unblocked while the larger one is visited.
 * So n operations take at most n log² n steps, however they are nested.
 */
final class Conflicts {
    private final List<Bytes> keys = new ArrayList<>();
    private final IdentityHashMap<List<RequestOp>, Integer> sizes = new IdentityHashMap<>();
    private final List<Interval> visited = new ArrayList<>();
    private int[] blocked = {};
    private long steps;

    private final Comparator<Bytes> order = (one, other) -> {
        steps++;
        return one.compareTo(other);
    };

    /** Positions in {@link #keys}, without {@code to}. */
    private record Interval(int from, int to) {}

    /** Returns whether two operations of the branch conflict. Call it only once. */
    boolean exist(List<RequestOp> branch) {
        collect(branch);
        keys.sort(order);
        int distinct = 0;
        for (int i = 0; i < keys.size(); i++) {
            if (distinct == 0 || !keys.get(i).equals(keys.get(distinct - 1))) {
                keys.set(distinct++, keys.get(i));
            }
        }
        keys.subList(distinct, keys.size()).clear();
        blocked = new int[distinct + 1];
        return distinct > 0 && conflicts(branch);
    }

    /** Returns the number of comparisons and of changes of the tree. */
    long steps() {
        return steps;
    }

    /** Collects the keys of the puts; returns the number of operations. */
    private int collect(List<RequestOp> branch) {
        int size = branch.size();
        for (var op : branch) {
            switch (op) {
                case RequestOp.Put put -> keys.add(put.request().key());
                case RequestOp.Txn txn ->
                    size += collect(txn.request().success())
                            + collect(txn.request().failure());
                case RequestOp.Range _, RequestOp.DeleteRange _, RequestOp.Unset _ -> {}
            }
        }
        sizes.put(branch, size);
        return size;
    }

    private boolean conflicts(List<RequestOp> branch) {
        for (var op : branch) {
            if (op instanceof RequestOp.DeleteRange delete) {
                visit(deleted(delete.request()));
            }
        }
        for (var op : branch) {
            if (op instanceof RequestOp.Txn txn
                    && conflicts(txn.request().success(), txn.request().failure())) {
                return true;
            }
        }
        for (var op : branch) {
            if (op instanceof RequestOp.Put put) {
                int position = Collections.binarySearch(keys, put.request().key(), order);
                if (isBlocked(position)) {
                    return true;
                }
                visit(new Interval(position, position + 1));
            }
        }
        return false;
    }

    private boolean conflicts(List<RequestOp> success, List<RequestOp> failure) {
        boolean inOrder = sizes.getOrDefault(success, 0) <= sizes.getOrDefault(failure, 0);
        int from = visited.size();
        if (conflicts(inOrder ? success : failure)) {
            return true;
        }
        int to = visited.size();
        visited.subList(from, to).forEach(interval -> block(interval, -1));
        if (conflicts(inOrder ? failure : success)) {
            return true;
        }
        visited.subList(from, to).forEach(interval -> block(interval, 1));
        return false;
    }

    /** Unlike elsewhere, a zero byte as the range end does not mean "no end" in this check of etcd's. */
    private Interval deleted(DeleteRangeRequest delete) {
        int found = Collections.binarySearch(keys, delete.key(), order);
        int from = found < 0 ? -found - 1 : found;
        if (delete.rangeEnd().isEmpty()) {
            return new Interval(from, found < 0 ? from : from + 1);
        }
        int end = Collections.binarySearch(keys, delete.rangeEnd(), order);
        return new Interval(from, end < 0 ? -end - 1 : end);
    }

    private void visit(Interval interval) {
        if (interval.from < interval.to) {
            visited.add(interval);
            block(interval, 1);
        }
    }

    private void block(Interval interval, int change) {
        addFrom(interval.from, change);
        addFrom(interval.to, -change);
    }

    private void addFrom(int position, int change) {
        for (int i = position + 1; i < blocked.length; i += i & -i) {
            blocked[i] += change;
            steps++;
        }
    }

    private boolean isBlocked(int position) {
        int count = 0;
        for (int i = position + 1; i > 0; i -= i & -i) {
            count += blocked[i];
        }
        return count > 0;
    }
}
