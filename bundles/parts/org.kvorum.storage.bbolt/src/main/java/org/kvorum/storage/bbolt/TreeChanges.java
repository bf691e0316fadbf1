// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.WriteBatch;

/**
 * The changes of one tree by a transaction. Collects them in any order, and then returns them by key; of several
 * changes of a key, only the last one counts. It merges the ascending runs of a batch without copying them, because a
 * batch may be larger than the heap.
 */
final class TreeChanges {
    private final PriorityQueue<Run> runs = new PriorityQueue<>(
            Comparator.comparing((Run run) -> run.head.key()).thenComparingInt(run -> run.number));

    /**
     * A change of a record.
     *
     * @param value the new value; {@code null} deletes the record, if it exists
     */
    record Change(Bytes key, @Nullable Bytes value) {
        static Change of(WriteBatch.Write write) {
            return new Change(write.key(), write.value());
        }
    }

    /** Changes with ascending keys. */
    private static final class Run {
        /** A later run has a lower number. */
        private final int number;

        private final Iterator<WriteBatch.Write> rest;
        private Change head;

        Run(int number, Change head, Iterator<WriteBatch.Write> rest) {
            this.number = number;
            this.head = head;
            this.rest = rest;
        }
    }

    /** Returns the changes of a batch by the name of their bucket. */
    static SortedMap<Bytes, TreeChanges> byBucket(WriteBatch batch) {
        var changes = new TreeMap<Bytes, TreeChanges>();
        var writes = batch.writes();
        int start = 0;
        for (int end = 1; end <= writes.size(); end++) {
            if (end == writes.size() || !ascend(writes.get(end - 1), writes.get(end))) {
                var first = writes.get(start);
                changes.computeIfAbsent(Bytes.utf8(first.bucket().name()), created -> new TreeChanges())
                        .addRun(Change.of(first), writes.subList(start + 1, end));
                start = end;
            }
        }
        return changes;
    }

    private static boolean ascend(WriteBatch.Write one, WriteBatch.Write next) {
        return one.bucket().equals(next.bucket()) && one.key().compareTo(next.key()) < 0;
    }

    void add(Bytes key, @Nullable Bytes value) {
        addRun(new Change(key, value), List.of());
    }

    private void addRun(Change head, List<WriteBatch.Write> rest) {
        runs.add(new Run(-runs.size(), head, rest.iterator()));
    }

    /** Returns whether there is a change of a key less than the limit; no limit if it is empty. */
    boolean hasNext(Bytes to) {
        return !runs.isEmpty() && (to.isEmpty() || peek().key().compareTo(to) < 0);
    }

    /** Returns the next change without removing it. */
    Change peek() {
        return runs.element().head;
    }

    Change next() {
        var change = peek();
        do {
            var run = runs.remove();
            if (run.rest.hasNext()) {
                run.head = Change.of(run.rest.next());
                runs.add(run);
            }
        } while (!runs.isEmpty() && peek().key().equals(change.key()));
        return change;
    }
}
