// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.Bucket;
import org.kvorum.api.storage.Cursor;
import org.kvorum.api.storage.DamagedStoreException;
import org.kvorum.api.storage.DatabaseSize;
import org.kvorum.api.storage.Scrubbed;
import org.kvorum.api.storage.Store;
import org.kvorum.api.storage.StoreView;
import org.kvorum.api.storage.WriteBatch;
import org.kvorum.bytes.Bytes;

/**
 * Reports all damage that a store, its views and their cursors throw. So no reader can hide it by handling the
 * exception.
 */
final class ReportingStore implements Store {
    private final Store store;
    private final UnaryOperator<DamagedStoreException> report;

    ReportingStore(Store store, UnaryOperator<DamagedStoreException> report) {
        this.store = store;
        this.report = report;
    }

    @Override
    public void write(WriteBatch batch) {
        try {
            store.write(batch);
        } catch (DamagedStoreException e) {
            throw report.apply(e);
        }
    }

    @Override
    public StoreView view() {
        try {
            return new ReportingView(store.view());
        } catch (DamagedStoreException e) {
            throw report.apply(e);
        }
    }

    @Override
    public boolean reclaim() {
        try {
            return store.reclaim();
        } catch (DamagedStoreException e) {
            throw report.apply(e);
        }
    }

    @Override
    public Scrubbed scrub(Bucket bucket, Bytes from, long bytesMax) {
        try {
            return store.scrub(bucket, from, bytesMax);
        } catch (DamagedStoreException e) {
            throw report.apply(e);
        }
    }

    @Override
    public boolean reclaimsByItself() {
        return store.reclaimsByItself();
    }

    @Override
    public Optional<DatabaseSize> databaseSize() {
        return store.databaseSize();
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

    private final class ReportingView implements StoreView {
        private final StoreView view;

        ReportingView(StoreView view) {
            this.view = view;
        }

        @Override
        public @Nullable Bytes get(Bucket bucket, Bytes key) {
            try {
                return view.get(bucket, key);
            } catch (DamagedStoreException e) {
                throw report.apply(e);
            }
        }

        @Override
        public void getAll(Bucket bucket, List<Bytes> keys, ValueReceiver receiver) {
            try {
                view.getAll(bucket, keys, receiver);
            } catch (DamagedStoreException e) {
                throw report.apply(e);
            }
        }

        @Override
        public Cursor cursor(Bucket bucket, Bytes from, Bytes to) {
            try {
                return new ReportingCursor(view.cursor(bucket, from, to));
            } catch (DamagedStoreException e) {
                throw report.apply(e);
            }
        }

        @Override
        public void close() {
            view.close();
        }
    }

    private final class ReportingCursor implements Cursor {
        private final Cursor cursor;

        ReportingCursor(Cursor cursor) {
            this.cursor = cursor;
        }

        @Override
        public boolean next() {
            try {
                return cursor.next();
            } catch (DamagedStoreException e) {
                throw report.apply(e);
            }
        }

        @Override
        public Bytes key() {
            try {
                return cursor.key();
            } catch (DamagedStoreException e) {
                throw report.apply(e);
            }
        }

        @Override
        public Bytes value() {
            try {
                return cursor.value();
            } catch (DamagedStoreException e) {
                throw report.apply(e);
            }
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
