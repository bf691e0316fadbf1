// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.KvStore.LeaseBook;
import org.kvorum.api.storage.Hints;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.HeapArrays;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.StoreView;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds the index in one pass over the records, in the order of their revisions: over all of them, or over those
 * after an {@link IndexHint}.
 */
final class Restorer {
    private static final Logger LOG = LoggerFactory.getLogger(Restorer.class);

    /** The key of the last requested compaction; its value is a revision key. */
    static final Bytes SCHEDULED_COMPACTION = Bytes.utf8("scheduledCompactRev");

    /** The key of the last compaction whose records are all deleted. */
    static final Bytes FINISHED_COMPACTION = Bytes.utf8("finishedCompactRev");

    /**
     * The number of records that are read and sorted by key before they are added. Neighbours in the batch are
     * neighbours in the index, which makes good use of the processor's cache.
     */
    private static final int BATCH = 1 << 17;

    /** The heap size of a map entry for a key with a lease. */
    private static final int ATTACHED_BYTES = 100;

    private static final int MIB = 1 << 20;

    private final long bytesMax;
    private final KeyTree tree = new KeyTree();
    private final Map<Bytes, Long> attached = new HashMap<>();
    private final StoreView view;
    private final long scheduled;
    private final long finished;
    private long newest = 1;
    private long readBytes;
    private long records;

    /** What the keys are charged for, but may not need. It is no reason to refuse a start. */
    private long gapBytes;

    private Restorer(StoreView view, long bytesMax) {
        this.view = view;
        this.bytesMax = bytesMax;
        this.scheduled = revision(view.get(Bucket.META, SCHEDULED_COMPACTION));
        this.finished = revision(view.get(Bucket.META, FINISHED_COMPACTION));
    }

    /**
     * The restored index and its revisions.
     *
     * @param tree the index
     * @param revision the current revision
     * @param scheduled the last requested compaction, -1 if none
     * @param finished the last finished compaction, -1 if none
     * @param attached the keys with a lease, which may not exist any more
     * @param hint the hint that was used, if any
     * @param readBytes the size of the records that were read
     */
    record Restored(
            KeyTree tree,
            long revision,
            long scheduled,
            long finished,
            Map<Bytes, Long> attached,
            @Nullable IndexHint hint,
            long readBytes)
            implements KvStore.Successor {
        long compactRevision() {
            return Math.max(scheduled, finished);
        }

        /**
         * Reports the attached keys of all leases that still exist, and frees each entry as the lessor creates its own.
         */
        void attach(LeaseBook leases) {
            for (var entries = attached.entrySet().iterator(); entries.hasNext(); ) {
                var entry = entries.next();
                if (leases.exists(entry.getValue())) {
                    leases.attach(entry.getKey(), entry.getValue());
                }
                entries.remove();
            }
        }
    }

    /**
     * Reads the index.
     *
     * @param bytesMax the maximum heap size of the index
     * @throws StorageException if it needs more
     */
    static Restored restore(StoreView view, long bytesMax) {
        return new Restorer(view, bytesMax).readAfter(null);
    }

    /**
     * Reads the index like {@link #restore(StoreView, long)}, but from the hint of the stamp, as far as that is valid.
     *
     * @param expected see {@link org.kvorum.api.storage.Backend#uncheckedKeyRecords}
     */
    static Restored restore(StoreView view, long bytesMax, Hints hints, Bytes stamp, OptionalLong expected) {
        var hint = IndexHint.ofStamp(stamp);
        var restored = hint == null ? null : new Restorer(view, bytesMax).withHint(hints, hint, expected);
        return restored == null ? restore(view, bytesMax) : restored;
    }

    private @Nullable Restored withHint(Hints hints, IndexHint hint, OptionalLong expected) {
        long compacted = Math.max(scheduled, finished);
        if (hint.revision() < compacted) {
            return unusable("it is older than the last compaction");
        }
        newest = hint.revision();
        try {
            var checksum = hints.read(IndexHint.name(hint.slot()), block -> {
                IndexHint.read(block, (entry, lease) -> add(entry.compacted(compacted), lease));
                requireSpace();
            });
            if (!checksum.equals(OptionalInt.of(hint.checksum()))) {
                return unusable("the hint file is missing, or hint files are disabled");
            }
        } catch (IOException | WireFormatException | StorageException e) {
            return unusable(String.valueOf(e.getMessage()));
        }
        var restored = readAfter(hint);
        return records == expected.orElse(records)
                ? restored
                : unusable("the store has another number of records, as during a compaction");
    }

    private static @Nullable Restored unusable(String reason) {
        LOG.atInfo().addKeyValue("reason", reason).log("the index hint file cannot be used; reading all keys");
        return null;
    }

    private void add(@Nullable KeyEntry entry, long lease) {
        if (entry != null) {
            tree.insert(entry);
            entry.forEachChange(newest, _ -> records++);
            gapBytes += HeapArrays.gapBytes(entry.key().length);
            if (lease != 0) {
                attached.put(entry.keyBytes(), lease);
            }
        }
    }

    private Restored readAfter(@Nullable IndexHint hint) {
        readFrom(hint == null ? Bytes.EMPTY : RevisionKey.start(hint.revision() + 1));
        long revision = Math.max(newest, Math.max(scheduled, finished));
        return new Restored(tree, revision, scheduled, finished, attached, hint, readBytes);
    }

    /** Returns the revision that {@link #restore} would find, by a binary search among the records. */
    static long revision(StoreView view) {
        long newest = 0;
        for (long bit = 1L << 62; bit != 0; bit >>= 1) {
            try (var cursor = view.cursor(Bucket.KEY, RevisionKey.start(newest | bit), Bytes.EMPTY)) {
                newest |= cursor.next() ? bit : 0;
            }
        }
        long compacted = Math.max(
                revision(view.get(Bucket.META, SCHEDULED_COMPACTION)),
                revision(view.get(Bucket.META, FINISHED_COMPACTION)));
        return Math.max(1, Math.max(newest, compacted));
    }

    private static long revision(@Nullable Bytes stored) {
        return stored == null ? -1 : RevisionKey.main(stored);
    }

    private void readFrom(Bytes first) {
        var batch = new ArrayList<Found>();
        long keyBytes = 0;
        try (var cursor = view.scan(Bucket.KEY, first, Bytes.EMPTY)) {
            while (cursor.next()) {
                var record = cursor.value().unsafeView();
                var found = new Found(
                        RevisionKey.decode(cursor.key().unsafeView()), RecordCodec.header(record), record.length());
                batch.add(found);
                records++;
                readBytes += record.length();
                keyBytes += HeapArrays.bytes(found.key.length);
                // The limit is checked after each batch, whose keys must not fill the heap before.
                if (batch.size() == BATCH || bytesMax / 32 <= keyBytes) {
                    addAll(batch);
                    keyBytes = 0;
                }
            }
        } catch (WireFormatException e) {
            throw new CorruptStoreException("a key-value record cannot be decoded: " + e.getMessage(), e);
        }
        addAll(batch);
    }

    /** Adds the records sorted by key; those of one key stay in the order of their revisions. */
    private void addAll(List<Found> batch) {
        if (batch.isEmpty()) {
            return;
        }
        newest = batch.getLast().main;
        var sample = batch.get(0).key;
        int prefix = sample.length;
        for (var found : batch) {
            int common = Arrays.mismatch(sample, 0, prefix, found.key, 0, Math.min(prefix, found.key.length));
            prefix = common < 0 ? prefix : common;
        }
        for (var found : batch) {
            found.head = head(found.key, prefix);
        }
        batch.sort(Found::compareKeys);
        batch.forEach(this::add);
        batch.clear();
        requireSpace();
    }

    private void requireSpace() {
        if (bytesMax < allocatedBytes() - gapBytes) {
            throw new StorageException("the key index does not fit into the heap: it exceeded the available "
                    + bytesMax / MIB + " MiB; restart the member, and if that fails, "
                    + MemoryBudget.advice(estimateBytes()));
        }
    }

    /** Extrapolates from the records that were loaded to all. */
    private long estimateBytes() {
        long loaded = 0;
        long all = 0;
        try (var cursor = view.scan(Bucket.KEY, Bytes.EMPTY, Bytes.EMPTY)) {
            for (; cursor.next(); all++) {
                loaded += RevisionKey.main(cursor.key().unsafeView()) <= newest ? 1 : 0;
            }
        }
        long bytes = allocatedBytes() + (long) KvStore.TOMBSTONE_BYTES * tree.root().live;
        return (long) ((double) bytes * all / Math.max(1, loaded));
    }

    private long allocatedBytes() {
        return tree.bytes() + (long) ATTACHED_BYTES * attached.size();
    }

    private static long head(byte[] key, int start) {
        long head = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            head = (head << Byte.SIZE) | (start + i < key.length ? key[start + i] & 0xff : 0);
        }
        return head;
    }

    private void add(Found found) {
        var key = Bytes.wrap(found.key);
        var entry = tree.root().find(key);
        gapBytes += entry == null ? HeapArrays.gapBytes(found.key.length) : 0;
        tree.add(
                entry,
                found.tombstone
                        ? KeyState.deleted(found.key, found.main, found.sub)
                        : KeyState.of(
                                found.key,
                                found.main,
                                found.sub,
                                found.lease != 0,
                                found.valueBytes,
                                found.create,
                                found.version));
        if (found.lease != 0) {
            attached.put(entry == null ? key : entry.keyBytes(), found.lease);
        } else if (!attached.isEmpty()) {
            attached.remove(key);
        }
    }

    /** The necessary fields of a record. */
    private static final class Found {
        private final byte[] key;
        private final long main;
        private final int sub;
        private final boolean tombstone;
        private final long create;
        private final long version;
        private final long lease;
        private final int valueBytes;

        /** The first bytes of the key after the common prefix of the batch. */
        private long head;

        Found(RevisionKey change, RecordCodec.Header header, int recordBytes) {
            key = header.key().toByteArray();
            main = change.main();
            sub = change.sub();
            tombstone = change.tombstone();
            create = header.create();
            version = header.version();
            lease = header.lease();
            valueBytes = recordBytes - RecordCodec.keyBytes(key.length, create, main, version);
        }

        static int compareKeys(Found one, Found other) {
            int order = Long.compareUnsigned(one.head, other.head);
            return order != 0 ? order : Arrays.compareUnsigned(one.key, other.key);
        }
    }
}
