// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.rocksdb;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.ScrubResult;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** A store in a RocksDB database. Closing it also closes its views, and later calls fail with an exception. */
final class RocksStore implements Store {
    /** More than the write buffers and the files of one step of a compaction. */
    private static final long RESERVE_BYTES = 512L << 20;

    private final Database database;
    private final BatchCount batches;
    private final LongSupplier freeBytes;
    private final Gate gate;
    private final WriteOptions writing;
    private final Set<RocksView> views = ConcurrentHashMap.newKeySet();

    /** The writer's record, up to the default request limit. JNI would copy an array a second time. */
    private final ByteBuffer staging = ByteBuffer.allocateDirect(1600 << 10);

    /** Used by the writer only. */
    private @Nullable FullCompaction compaction;

    private RocksStore(Database database, BatchCount batches, boolean fsync, LongSupplier freeBytes) {
        this.freeBytes = freeBytes;
        this.database = database;
        this.batches = batches;
        this.gate = new Gate(database.directory());
        this.writing = new WriteOptions().setSync(fsync);
    }

    /** @param freeBytes returns the space that is left on the disk of the store */
    static RocksStore open(StoreOptions options, LongSupplier freeBytes) {
        try {
            long expected = BatchCount.expected(options.directory());
            var database = new Database(options, expected == 0);
            try {
                return new RocksStore(database, new BatchCount(database, expected), options.fsync(), freeBytes);
            } catch (RocksDBException | IOException | RuntimeException e) {
                try (database) {
                    throw e;
                }
            }
        } catch (RocksDBException e) {
            throw RocksErrors.of("open", options.directory(), e);
        } catch (IOException e) {
            throw RocksErrors.of("open", options.directory(), e);
        }
    }

    @Override
    public void write(WriteBatch batch) {
        gate.pass("write to", () -> {
            try (var converted = new org.rocksdb.WriteBatch()) {
                for (var write : batch.writes()) {
                    add(write, converted);
                }
                BatchCount.addTo(converted);
                database.rocks().write(writing, converted);
            }
            batches.written();
            return batch;
        });
    }

    private void add(WriteBatch.Write write, org.rocksdb.WriteBatch batch) throws RocksDBException {
        var family = database.family(write.bucket());
        var key = Database.key(write.bucket(), write.key());
        var value = write.value();
        if (value == null) {
            batch.delete(family, key);
        } else if (key.length + value.length() <= staging.capacity()) {
            staging.clear().put(key).put(value.asByteBuffer());
            batch.put(family, staging.slice(0, key.length), staging.slice(key.length, value.length()));
        } else {
            batch.put(family, key, value.toByteArray());
        }
    }

    /** Native memory, for the batch and the write buffer. */
    @Override
    public int memoryBytesPerWrite() {
        return 128;
    }

    @Override
    public StoreView view() {
        return gate.pass("read", () -> {
            var view = new RocksView(database, views::remove);
            views.add(view);
            return view;
        });
    }

    @Override
    public long diskBytes() {
        var files = database.directory().toFile().listFiles();
        // A file that a compaction has just deleted has the length 0.
        return files == null ? 0 : Stream.of(files).mapToLong(File::length).sum();
    }

    /** RocksDB has found each file of its manifest with its size, and {@link BatchCount} has found each batch. */
    @Override
    public boolean isComplete() {
        return true;
    }

    @Override
    public boolean reclaimsByItself() {
        return true;
    }

    @Override
    public boolean reclaim() {
        return gate.pass("compact", () -> {
            var running = compaction == null ? startCompaction() : compaction;
            compaction = running;
            if (!running.awaitBriefly()) {
                return true;
            }
            compaction = null;
            try (running) {
                running.check();
            }
            return false;
        });
    }

    /**
     * Returns the free space without which no optional work may write files. After a flush or a compaction has found
     * the disk full, RocksDB rejects all writes.
     */
    private long spaceBytes() {
        return Math.min(RESERVE_BYTES, 2 * diskBytes());
    }

    private FullCompaction startCompaction() {
        long needed = spaceBytes();
        long free = freeBytes.getAsLong();
        if (free < needed) {
            throw new StorageException("the store " + database.directory() + " was not defragmented: that needs "
                    + needed + " bytes of free disk space, and there are " + free
                    + "; this engine frees the space of compacted keys automatically");
        }
        return FullCompaction.start(database);
    }

    /** A file has records of several buckets, so all files are verified with the bucket {@code key}. */
    @Override
    public ScrubResult scrub(Bucket bucket, Bytes from, long bytesMax) {
        return gate.pass("verify", () -> {
            if (!bucket.equals(Bucket.KEY)) {
                return new ScrubResult(0, Bytes.EMPTY);
            }
            // After a flush, no record depends on the write-ahead log, which is not verified.
            if (from.isEmpty() && spaceBytes() <= freeBytes.getAsLong()) {
                flushUnlessCorrupt();
            }
            return new FileScrub(database).step(from, bytesMax);
        });
    }

    /** A flush reads no table file. It only repeats the finding of a compaction, which the scrub must check itself. */
    private void flushUnlessCorrupt() throws RocksDBException {
        try {
            database.flush();
        } catch (RocksDBException e) {
            if (!(RocksErrors.of("flush", database.directory(), e) instanceof CorruptStoreException)) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        gate.close(() -> {
            try (database;
                    batches;
                    writing) {
                views.forEach(RocksView::close);
                if (compaction != null) {
                    compaction.close();
                }
            } catch (RocksDBException e) {
                throw RocksErrors.of("close", database.directory(), e);
            } catch (IOException e) {
                throw RocksErrors.of("close", database.directory(), e);
            }
        });
    }
}
