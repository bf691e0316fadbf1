// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.CompactedException;
import org.kvorum.api.kv.PairBytes;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.api.storage.Backend;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.WriteBatch;

/**
 * The encoded pairs by revision: a cache in front of the backend. Reads are thread-safe; writes belong to the apply
 * loop.
 */
final class Records {
    private static final int READ_SLOTS = 1 << 16;

    /** Few, because a garbage collection copies those that were written since the last one. */
    private static final int WRITTEN_SLOTS = 1 << 10;

    /**
     * Up to this number, small records are read one by one and cached. For more, a search in the cache costs as much as
     * reading the pages.
     */
    private static final int FEW = 16;

    /** The objects of a result in the store take about half of this. */
    private static final int LAZY_BYTES_MIN = 1024;

    private final Backend backend;
    private final LongSupplier compactRevision;
    private final OpenReads openReads;
    private final long pairsBytesMax;
    private final RecordCache read;
    private final RecordCache written;
    private long writtenBytes;

    /**
     * Creates the records.
     *
     * @param compactRevision the published compact revision; waits while the backend is replaced
     * @param pairsBytesMax pairs above this total size are read only when the response is sent
     */
    Records(
            Backend backend,
            LongSupplier compactRevision,
            OpenReads openReads,
            long pairsBytesMax,
            long cacheBytesMax) {
        this.read = new RecordCache(READ_SLOTS, cacheBytesMax / 5 * 4);
        this.written = new RecordCache(WRITTEN_SLOTS, cacheBytesMax / 5);
        this.backend = backend;
        this.compactRevision = compactRevision;
        this.openReads = openReads;
        this.pairsBytesMax = pairsBytesMax;
    }

    /** Returns whether pairs of this total size are read only when the response is sent. */
    boolean isLarge(long bytes) {
        return bytes > pairsBytesMax;
    }

    private boolean staysInStore(long bytes, boolean lazy) {
        return isLarge(bytes) || (lazy && bytes >= LAZY_BYTES_MIN);
    }

    /** Estimates the memory of a result of {@link #pairs}; reads nothing. */
    static long heapBytes(List<Bytes> pairs) {
        return pairs instanceof StoredPairs ? (long) StoredPairs.ROW_BYTES * pairs.size() : PairBytes.of(pairs);
    }

    /** Returns about the size of all records that this object has written. Apply loop. */
    long writtenBytes() {
        return writtenBytes;
    }

    void writePut(KeyState entry, Bytes record) {
        writtenBytes += record.length();
        backend.put(Bucket.KEY, RevisionKey.encode(entry.mod(), entry.sub(), false), record);
        written.put(entry.mod(), entry.sub(), record);
    }

    void writeTombstone(KeyState entry) {
        writtenBytes += entry.key().length;
        backend.put(
                Bucket.KEY,
                RevisionKey.encode(entry.mod(), entry.sub(), true),
                RecordCodec.encodeTombstone(entry.key()));
    }

    /**
     * Writes the records of deleted keys, which are in the order of their deletions, without keeping them in memory.
     */
    void writeTombstones(KeyEntry[] entries) {
        for (var entry : entries) {
            writtenBytes += entry.key().length;
        }
        backend.putGenerated(entries.length, index -> {
            var deletion = entries[index].last();
            return new WriteBatch.Write(
                    Bucket.KEY,
                    RevisionKey.encode(deletion.mod(), deletion.sub(), true),
                    RecordCodec.encodeTombstone(deletion.key()));
        });
    }

    /**
     * Returns the encoded pair of the row.
     *
     * @throws RecordGoneException if it is missing
     */
    Bytes read(KeyState row) {
        var cached = cached(row);
        if (cached != null) {
            return cached;
        }
        var record = backend.get(Bucket.KEY, RevisionKey.encode(row.mod(), row.sub(), false));
        if (record == null) {
            throw new RecordGoneException(row);
        }
        read.offer(row.mod(), row.sub(), record);
        return record;
    }

    private @Nullable Bytes cached(KeyState row) {
        var record = written.get(row.mod(), row.sub());
        return record == null ? read.get(row.mod(), row.sub()) : record;
    }

    /**
     * Returns the encoded pairs of the rows, in their order; {@link RowPairs} if they are large.
     *
     * @param kept compactions up to this revision keep all of them
     * @param lazy whether short pairs stay in the store too, unless that would need as much memory
     * @throws RecordGoneException if one is missing
     */
    List<Bytes> pairs(List<KeyState> rows, long kept, boolean lazy) {
        var lengths = new int[rows.size()];
        long bytes = 0;
        for (int i = 0; i < lengths.length; i++) {
            lengths[i] = length(rows.get(i));
            bytes += lengths[i];
        }
        PairReader reader = this::read;
        if (staysInStore(bytes, lazy)) {
            return later(rows, lengths, kept, reader);
        }
        if (FEW < rows.size()) {
            return Arrays.asList(reader.readAll(rows));
        }
        // the response shares the cached records
        var pairs = new Bytes[rows.size()];
        Arrays.setAll(pairs, i -> read(rows.get(i)));
        return Arrays.asList(pairs);
    }

    /** Returns the encoded pairs of the rows without their values; {@link RowPairs} if they are large. */
    List<Bytes> pairsWithoutValue(List<KeyState> rows, long kept, boolean lazy) {
        var lengths = new int[rows.size()];
        long bytes = 0;
        for (int i = 0; i < lengths.length; i++) {
            var row = rows.get(i);
            lengths[i] = row.isLeased() ? readWithoutValue(row).length() : RecordCodec.keyBytes(row);
            bytes += lengths[i];
        }
        return staysInStore(bytes, lazy)
                ? later(rows, lengths, kept, this::readWithoutValues)
                : rows.stream().map(this::readWithoutValue).toList();
    }

    private void readWithoutValues(List<KeyState> rows, PairReceiver receiver) {
        for (int i = 0; i < rows.size(); i++) {
            receiver.accept(i, readWithoutValue(rows.get(i)).asByteBuffer());
        }
    }

    /** Reads a record only if the key has a lease; the index has everything else. */
    Bytes readWithoutValue(KeyState row) {
        return row.isLeased() ? RecordCodec.dropValue(read(row)) : RecordCodec.encodeWithoutValue(row);
    }

    private List<Bytes> later(List<KeyState> rows, int[] lengths, long kept, PairReader reader) {
        var hold = openReads.hold(kept);
        if (kept < compactRevision.getAsLong()) {
            // the compaction may have started before it could see the hold
            hold.release();
            throw new RecordGoneException(rows.get(0));
        }
        return new RowPairs(rows, lengths, (wanted, receiver) -> readLater(wanted, receiver, kept, reader), hold);
    }

    private void readLater(List<KeyState> rows, PairReceiver receiver, long kept, PairReader reader) {
        try {
            reader.read(rows, receiver);
        } catch (RecordGoneException gone) {
            long compacted = compactRevision.getAsLong();
            throw kept < compacted ? new CompactedException(compacted) : backend.corrupt(gone.lost());
        }
    }

    private int length(KeyState row) {
        return row.valueBytes() < 0 ? read(row).length() : RecordCodec.keyBytes(row) + row.valueBytes();
    }

    /**
     * Reads the encoded pairs of the rows.
     *
     * @throws RecordGoneException if one is missing
     */
    private void read(List<KeyState> rows, PairReceiver receiver) {
        if (rows.size() == 1) {
            receiver.accept(0, read(rows.get(0)).asByteBuffer());
            return;
        }
        var keys = new RecordKeys(rows);
        try (var view = backend.view()) {
            view.getAll(Bucket.KEY, keys, (index, record) -> {
                int row = keys.row(index);
                if (record == null) {
                    throw new RecordGoneException(rows.get(row));
                }
                receiver.accept(row, record);
            });
        }
    }
}
