// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

import java.util.Optional;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.ScrubResult;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/**
 * A database file that stands in for an empty store of another engine. A {@link Backend} reads the file at once, and
 * copies it to that store before its first commit, with the consistent index last. The file never changes, so the
 * conversion starts again after a crash.
 *
 * <p>Quota and heap are charged as for the other engine.
 */
public final class Conversion implements DatabaseStore {
    private final DatabaseStore database;
    private final Store target;
    private volatile boolean finished;

    /** Takes over both stores. */
    public Conversion(DatabaseStore database, Store target) {
        this.database = database;
        this.target = target;
    }

    /** Returns the store to be filled. It is closed with this object, until {@link #finish}. */
    public Store target() {
        return target;
    }

    /** Leaves the filled store to the caller. */
    public void finish() {
        finished = true;
    }

    @Override
    public void write(WriteBatch batch) {
        throw new IllegalStateException("a database is not changed while it is converted");
    }

    @Override
    public StoreView view() {
        return database.view();
    }

    @Override
    public long diskBytes() {
        return database.diskBytes();
    }

    @Override
    public boolean isComplete() {
        return database.isComplete();
    }

    @Override
    public int memoryBytesPerWrite() {
        return target.memoryBytesPerWrite();
    }

    @Override
    public boolean reclaimsByItself() {
        return target.reclaimsByItself();
    }

    @Override
    public boolean reclaim() {
        return false;
    }

    @Override
    public ScrubResult scrub(Bucket bucket, Bytes from, long bytesMax) {
        return database.scrub(bucket, from, bytesMax);
    }

    @Override
    public Optional<DatabaseSize> databaseSize() {
        return Optional.empty();
    }

    @Override
    public Optional<BucketSize> keysSize() {
        return database.keysSize();
    }

    @Override
    public void close() {
        try (database) {
            if (!finished) {
                target.close();
            }
        }
    }
}
