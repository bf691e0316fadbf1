// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.ScrubResult;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreCursor;
import org.kvorum.spi.storage.StoreScan;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/**
 * Passes corruption on only if a second read confirms it, because a single read can be wrong. A write cannot be
 * repeated, so its finding is confirmed by a scrub.
 */
final class RereadingStore implements Store {
    private static final long SCRUB_STEP_BYTES = 64 << 20;

    private final Store store;

    private RereadingStore(Store store) {
        this.store = store;
    }

    /** A database file repeats its reads page by page, and a store that is not durable has no files to read. */
    static Store of(Store store, boolean durable) {
        return durable && !(store instanceof DatabaseStore) ? new RereadingStore(store) : store;
    }

    private static <T> T twice(Supplier<T> read) {
        try {
            return read.get();
        } catch (CorruptStoreException first) {
            return read.get();
        }
    }

    @Override
    public void write(WriteBatch batch) {
        try {
            store.write(batch);
        } catch (CorruptStoreException e) {
            throw unconfirmed(e);
        }
    }

    @Override
    public boolean reclaim() {
        try {
            return store.reclaim();
        } catch (CorruptStoreException e) {
            throw unconfirmed(e);
        }
    }

    /** Reads all records, and throws if they are corrupt. Otherwise returns the finding as an ordinary failure. */
    private StorageException unconfirmed(CorruptStoreException finding) {
        var buckets = new ArrayList<>(Bucket.all());
        buckets.add(SizeEstimate.BUCKET);
        for (var bucket : buckets) {
            var position = Bytes.EMPTY;
            do {
                position = scrub(bucket, position, SCRUB_STEP_BYTES).next();
            } while (!position.isEmpty());
        }
        return new StorageException(finding.finding() + ", but a second read has found all records intact");
    }

    @Override
    public ScrubResult scrub(Bucket bucket, Bytes from, long bytesMax) {
        return twice(() -> store.scrub(bucket, from, bytesMax));
    }

    @Override
    public StoreView view() {
        return new View(twice(store::view));
    }

    @Override
    public long diskBytes() {
        return store.diskBytes();
    }

    @Override
    public OptionalLong recordCount(Bucket bucket) {
        return twice(() -> store.recordCount(bucket));
    }

    @Override
    public boolean isComplete() {
        return store.isComplete();
    }

    @Override
    public int memoryBytesPerWrite() {
        return store.memoryBytesPerWrite();
    }

    @Override
    public boolean reclaimsByItself() {
        return store.reclaimsByItself();
    }

    @Override
    public void close() {
        store.close();
    }

    private record View(StoreView view) implements StoreView {
        @Override
        public @Nullable Bytes get(Bucket bucket, Bytes key) {
            try {
                return view.get(bucket, key);
            } catch (CorruptStoreException first) {
                return view.get(bucket, key);
            }
        }

        @Override
        public void getAll(Bucket bucket, List<Bytes> keys, ValueReceiver receiver) {
            var received = new BitSet(keys.size());
            try {
                view.getAll(bucket, keys, (index, value) -> {
                    receiver.accept(index, value);
                    received.set(index);
                });
            } catch (CorruptStoreException first) {
                for (int i = received.nextClearBit(0); i < keys.size(); i = received.nextClearBit(i + 1)) {
                    var value = get(bucket, keys.get(i));
                    receiver.accept(i, value == null ? null : value.asByteBuffer());
                }
            }
        }

        @Override
        public StoreCursor cursor(Bucket bucket, Bytes from, Bytes to) {
            Supplier<StoreCursor> open = () -> view.cursor(bucket, from, to);
            return new Cursor(twice(open), open);
        }

        @Override
        public StoreScan scan(Bucket bucket, Bytes from, Bytes to) {
            return twice(() -> view.scan(bucket, from, to))
                    .decorate(first -> new Cursor(first, () -> view.cursor(bucket, from, to)));
        }

        @Override
        public void close() {
            view.close();
        }
    }

    /** Starts again at the beginning of its range, because an engine may check the number of records at the end. */
    private static final class Cursor implements StoreCursor {
        private final Supplier<StoreCursor> open;
        private StoreCursor cursor;
        private long records;

        /** Of all keys so far. A scan only lends them. */
        private int keysHash;

        Cursor(StoreCursor first, Supplier<StoreCursor> open) {
            this.cursor = first;
            this.open = open;
        }

        @Override
        public boolean next() {
            try {
                return advance();
            } catch (CorruptStoreException first) {
                reopen(first);
                return advance();
            }
        }

        private boolean advance() {
            if (!cursor.next()) {
                return false;
            }
            keysHash = 31 * keysHash + cursor.key().hashCode();
            records++;
            return true;
        }

        private void reopen(CorruptStoreException finding) {
            long read = records;
            int hash = keysHash;
            var failed = cursor;
            cursor = open.get();
            failed.close();
            records = 0;
            keysHash = 0;
            boolean more = true;
            while (more && records < read) {
                more = advance();
            }
            if (records != read || keysHash != hash) {
                throw new StorageException(finding.finding() + ", and a second read has returned other keys");
            }
        }

        @Override
        public Bytes key() {
            return cursor.key();
        }

        @Override
        public Bytes value() {
            try {
                return cursor.value();
            } catch (CorruptStoreException first) {
                reopen(first);
                return cursor.value();
            }
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
