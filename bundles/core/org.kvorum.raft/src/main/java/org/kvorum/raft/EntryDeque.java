// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Consecutive entries in a ring buffer, with fast access by index. Both ends can be truncated. */
final class EntryDeque {
    private static final int MIN_CAPACITY = 16;

    /** The length is a power of two. */
    private @Nullable Entry[] ring = new Entry[MIN_CAPACITY];

    private int head;
    private int size;
    private long firstIndex;

    /** Creates a deque whose first entry will be the one at {@code firstIndex}. */
    EntryDeque(long firstIndex) {
        this.firstIndex = firstIndex;
    }

    long firstIndex() {
        return firstIndex;
    }

    /** Returns the index after the last entry. */
    long endIndex() {
        return firstIndex + size;
    }

    Entry get(long index) {
        assert firstIndex <= index && index < endIndex() : index + " in [" + firstIndex + ", " + endIndex() + ")";
        var entry = ring[slot(index)];
        assert entry != null && entry.index() == index : entry;
        return Objects.requireNonNull(entry);
    }

    void add(Entry entry) {
        assert entry.index() == endIndex() : entry.index() + " does not follow " + endIndex();
        if (size == ring.length) {
            resize(ring.length * 2);
        }
        ring[slot(endIndex())] = entry;
        size++;
    }

    /** Removes all entries from {@code index} on. */
    void truncateFrom(long index) {
        assert firstIndex <= index && index <= endIndex() : index;
        while (index < endIndex()) {
            ring[slot(endIndex() - 1)] = null;
            size--;
        }
        shrink();
    }

    /** Removes all entries before {@code index}. */
    void dropBefore(long index) {
        assert firstIndex <= index && index <= endIndex() : index;
        while (firstIndex < index) {
            ring[head] = null;
            head = head + 1 & ring.length - 1;
            firstIndex++;
            size--;
        }
        shrink();
    }

    /** Removes all entries; the next one will have this index. */
    void restartAt(long index) {
        ring = new Entry[MIN_CAPACITY];
        head = 0;
        size = 0;
        firstIndex = index;
    }

    private int slot(long index) {
        return head + (int) (index - firstIndex) & ring.length - 1;
    }

    /** Releases memory after a burst, which would otherwise keep the ring at its largest size. */
    private void shrink() {
        if (MIN_CAPACITY < ring.length && size < ring.length / 8) {
            resize(ring.length / 4);
        }
    }

    private void resize(int capacity) {
        var resized = Arrays.copyOf(ring, Math.max(capacity, MIN_CAPACITY));
        Arrays.fill(resized, null);
        for (int i = 0; i < size; i++) {
            resized[i] = ring[head + i & ring.length - 1];
        }
        ring = resized;
        head = 0;
    }
}
