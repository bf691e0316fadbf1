// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.HeapArrays;

/**
 * A cache of recently written or read records. Its ring is indexed by revision, so a record replaces the one that was
 * in the same slot. Lock-free and thread-safe.
 */
final class RecordCache {
    /** The approximate heap size of objects and array headers for each record. */
    private static final int OVERHEAD = 72;

    private final AtomicReferenceArray<@Nullable Slot> slots;

    /** The revision that was offered last, by slot. A lost update only changes which record is kept. */
    private final int[] candidates;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger hand = new AtomicInteger();

    /** Creates a cache with limits for records ({@code slots}, a power of two) and for bytes. */
    RecordCache(int slots, long bytesMax) {
        this.slots = new AtomicReferenceArray<>(slots);
        this.candidates = new int[slots];
        this.bytesMax = bytesMax;
    }

    /** {@code size} is stored so that a record can be dropped without reading it. */
    private record Slot(long main, int sub, int size, Bytes record) {}

    @Nullable
    Bytes get(long main, int sub) {
        var slot = slots.get(place(main, sub));
        return slot != null && slot.main == main && slot.sub == sub ? slot.record : null;
    }

    /**
     * Keeps a record if it is offered for its slot twice in a row. Most others would be replaced before their next
     * read, and the collector would copy them.
     */
    void offer(long main, int sub, Bytes record) {
        int place = place(main, sub);
        if (candidates[place] == (int) main) {
            put(main, sub, record);
        }
        candidates[place] = (int) main;
    }

    void put(long main, int sub, Bytes record) {
        var slot = new Slot(main, sub, (int) HeapArrays.bytes(record.length()) + OVERHEAD, record);
        if (slot.size() > bytesMax / 8) {
            return;
        }
        var old = slots.getAndSet(place(main, sub), slot);
        long now = bytes.addAndGet(slot.size() - (old == null ? 0 : old.size()));
        for (int i = 0; now > bytesMax && i < slots.length(); i++) {
            var dropped = slots.getAndSet(hand.getAndIncrement() & (slots.length() - 1), null);
            if (dropped != null) {
                now = bytes.addAndGet(-dropped.size());
            }
        }
    }

    private int place(long main, int sub) {
        return (int) (main + sub * 7919L) & (slots.length() - 1);
    }
}
