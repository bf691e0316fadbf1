// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.BucketSize;
import org.kvorum.api.storage.DatabaseSize;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.api.storage.DatabaseView;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.ScrubResult;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreCursor;
import org.kvorum.spi.storage.StoreScan;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/**
 * Reports all corruption that a store, its views and their cursors throw. So no reader can hide it by handling the
 * exception.
 */
final class ReportingStore implements DatabaseStore {
    private final Store store;
    private final UnaryOperator<CorruptStoreException> report;

    ReportingStore(Store store, UnaryOperator<CorruptStoreException> report) {
        this.store = store;
        this.report = report;
    }

    @Override
    public void write(WriteBatch batch) {
        try {
            store.write(batch);
        } catch (CorruptStoreException e) {
            throw report.apply(e);
        }
    }

    @Override
    public int memoryBytesPerWrite() {
        return store.memoryBytesPerWrite();
    }

    @Override
    public StoreView view() {
        try {
            return new ReportingView(store.view());
        } catch (CorruptStoreException e) {
            throw report.apply(e);
        }
    }

    @Override
    public boolean reclaim() {
        return reporting(store::reclaim);
    }

    @Override
    public ScrubResult scrub(Bucket bucket, Bytes from, long bytesMax) {
        return reporting(() -> store.scrub(bucket, from, bytesMax));
    }

    @Override
    public boolean reclaimsByItself() {
        return store.reclaimsByItself();
    }

    @Override
    public Optional<DatabaseSize> databaseSize() {
        return store instanceof DatabaseStore database ? database.databaseSize() : Optional.empty();
    }

    @Override
    public Optional<BucketSize> keysSize() {
        return store instanceof DatabaseStore database ? database.keysSize() : Optional.empty();
    }

    @Override
    public OptionalLong recordCount(Bucket bucket) {
        return reporting(() -> store.recordCount(bucket));
    }

    @Override
    public boolean isComplete() {
        return store.isComplete();
    }

    @Override
    public long diskBytes() {
        return store.diskBytes();
    }

    @Override
    public void close() {
        store.close();
    }

    /** Only for rare calls, because it allocates a lambda. */
    private <T> T reporting(Supplier<T> call) {
        try {
            return call.get();
        } catch (CorruptStoreException e) {
            throw report.apply(e);
        }
    }

    private final class ReportingView implements DatabaseView {
        private final StoreView view;

        ReportingView(StoreView view) {
            this.view = view;
        }

        @Override
        public @Nullable Bytes get(Bucket bucket, Bytes key) {
            try {
                return view.get(bucket, key);
            } catch (CorruptStoreException e) {
                throw report.apply(e);
            }
        }

        @Override
        public void getAll(Bucket bucket, List<Bytes> keys, ValueReceiver receiver) {
            try {
                view.getAll(bucket, keys, receiver);
            } catch (CorruptStoreException e) {
                throw report.apply(e);
            }
        }

        @Override
        public StoreCursor cursor(Bucket bucket, Bytes from, Bytes to) {
            try {
                return new ReportingCursor(view.cursor(bucket, from, to));
            } catch (CorruptStoreException e) {
                throw report.apply(e);
            }
        }

        @Override
        public StoreScan scan(Bucket bucket, Bytes from, Bytes to) {
            try {
                return view.scan(bucket, from, to).decorate(ReportingCursor::new);
            } catch (CorruptStoreException e) {
                throw report.apply(e);
            }
        }

        @Override
        public Optional<SnapshotContent> export(List<Bucket> buckets, WriteBatch changes) {
            return reporting(() -> DatabaseView.export(view, buckets, changes).map(ReportingContent::new));
        }

        @Override
        public void close() {
            view.close();
        }
    }

    private final class ReportingContent implements SnapshotContent {
        private final SnapshotContent content;

        ReportingContent(SnapshotContent content) {
            this.content = content;
        }

        @Override
        public long sizeBytes() {
            return content.sizeBytes();
        }

        @Override
        public int read(ByteBuffer target) {
            return reporting(() -> content.read(target));
        }

        @Override
        public void rewind() {
            content.rewind();
        }

        @Override
        public void close() {
            content.close();
        }
    }

    private final class ReportingCursor implements StoreCursor {
        private final StoreCursor cursor;

        ReportingCursor(StoreCursor cursor) {
            this.cursor = cursor;
        }

        @Override
        public boolean next() {
            try {
                return cursor.next();
            } catch (CorruptStoreException e) {
                throw report.apply(e);
            }
        }

        @Override
        public Bytes key() {
            try {
                return cursor.key();
            } catch (CorruptStoreException e) {
                throw report.apply(e);
            }
        }

        @Override
        public Bytes value() {
            try {
                return cursor.value();
            } catch (CorruptStoreException e) {
                throw report.apply(e);
            }
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
