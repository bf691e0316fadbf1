// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.WriteBatch;

/**
 * The changes of one tree by a transaction. Collects them in any order, and then returns them by key; of several
 * changes of a key, only the last one counts.
 */
final class TreeChanges {
    private final List<Change> all = new ArrayList<>();
    private boolean sorted = true;
    private int next;

    /**
     * A change of a record.
     *
     * @param value the new value; {@code null} deletes the record, if it exists
     */
    record Change(Bytes key, @Nullable Bytes value) {}

    /** Returns the changes of a batch by the name of their bucket. */
    static SortedMap<Bytes, TreeChanges> byBucket(WriteBatch batch) {
        var changes = new TreeMap<Bytes, TreeChanges>();
        var bucket = Bucket.KEY;
        @Nullable TreeChanges ofBucket = null;
        for (var write : batch.writes()) {
            if (ofBucket == null || !write.bucket().equals(bucket)) {
                bucket = write.bucket();
                ofBucket = changes.computeIfAbsent(Bytes.utf8(bucket.name()), created -> new TreeChanges());
            }
            ofBucket.add(write.key(), write.value());
        }
        return changes;
    }

    void add(Bytes key, @Nullable Bytes value) {
        sorted &= all.isEmpty() || all.get(all.size() - 1).key().compareTo(key) < 0;
        all.add(new Change(key, value));
    }

    /** Returns whether there is a change of a key less than the limit; no limit if it is empty. */
    boolean hasNext(Bytes to) {
        sort();
        return next < all.size() && (to.isEmpty() || all.get(next).key().compareTo(to) < 0);
    }

    /** Returns the next change without removing it. */
    Change peek() {
        if (!hasNext(Bytes.EMPTY)) {
            throw new NoSuchElementException();
        }
        return all.get(next);
    }

    Change next() {
        var change = peek();
        next++;
        return change;
    }

    private void sort() {
        if (sorted) {
            return;
        }
        sorted = true;
        var ordered = new ArrayList<>(all);
        // the sort is stable, so the last change of a key stays the last one
        ordered.sort(Comparator.comparing(Change::key));
        all.clear();
        for (int i = 0; i < ordered.size(); i++) {
            if (i + 1 == ordered.size()
                    || !ordered.get(i).key().equals(ordered.get(i + 1).key())) {
                all.add(ordered.get(i));
            }
        }
    }
}
