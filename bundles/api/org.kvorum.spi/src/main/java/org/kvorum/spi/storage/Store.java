// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.storage;

import java.util.OptionalLong;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * An open store: ordered buckets, one writer, many snapshot readers. Only one thread at a time calls {@link #write},
 * {@link #reclaim}, {@link #scrub} and {@link #close}; all other methods must be thread-safe.
 *
 * <p>A store, its views and their cursors throw {@link CorruptStoreException} if the files do not hold what was
 * written, and {@link StorageException} for other failures.
 */
@ConsumerType
public interface Store extends AutoCloseable {
    /**
     * Applies all writes of the batch in order, atomically. When it returns, new views see them and, for a durable
     * engine, they are on disk. Blocks.
     *
     * <p>A view, and the store after a crash, has all writes of a batch or none, across all buckets. If a batch writes
     * a key several times, the last write wins. A batch may be empty, may delete keys that do not exist, and may put
     * empty values. Keys and values may be slices of larger arrays.
     *
     * <p>The engine must not reject a write because of its size, because it has been acknowledged and is in the log of
     * every member: keys have up to 32 KiB, values up to 256 MiB.
     */
    void write(WriteBatch batch);

    /** Returns an immutable, consistent view of all batches written so far. The caller must close it. Cheap. */
    StoreView view();

    /**
     * Returns the bytes used on disk, or in memory for an engine without files. The result must decrease when the space
     * of deleted records is reclaimed.
     */
    long diskBytes();

    /**
     * Returns whether the engine has verified, when it opened the store, that no record is missing and that no other
     * software has written last. If not, startup counts all records, which reads their values.
     */
    default boolean isComplete() {
        return false;
    }

    /**
     * Returns the number of records in a bucket, if the engine knows it without reading them. A cursor over the whole
     * bucket must then throw {@link CorruptStoreException} if it finds another number. This lets a large store that is
     * not {@linkplain #isComplete complete} start without reading its values.
     */
    default OptionalLong recordCount(Bucket bucket) {
        return OptionalLong.empty();
    }

    /**
     * Returns the memory that {@link #write} holds for each record of about 100 bytes until the batch is complete. A
     * client can delete all keys with one request, which becomes one batch with a record for every key. So the member
     * reserves this much heap for each key. If the result is too low, such a request can exhaust the memory; if it is
     * too high, the member accepts fewer keys than it could. An engine that passes each record on to its files returns
     * 0.
     *
     * <p>A constant: any thread may call this, also after {@link #close}.
     */
    default int memoryBytesPerWrite() {
        return 256;
    }

    /**
     * Returns whether the space of deleted records returns to the disk without {@link #reclaim}. Quota and status then
     * count only the records that exist.
     */
    default boolean reclaimsByItself() {
        return false;
    }

    /**
     * Reclaims the space of deleted and overwritten records in small steps, so that writes can run between them;
     * readers continue. Blocks for about a tenth of a second. Open views may prevent space from being reclaimed.
     *
     * <p>The caller repeats the call until it returns {@code false}. That must happen even if batches are written
     * between the calls and readers always have a view open. Those batches must not be lost. The caller may also stop
     * early, and may call this when there is nothing to reclaim.
     *
     * <p>Every engine must free the space, also one that is not durable or that {@link #reclaimsByItself}. The contract
     * tests delete nine tenths of 40 MB, and expect {@link #diskBytes} to fall below half within 1,000 calls.
     *
     * @return whether another call can reclaim more
     */
    boolean reclaim();

    /**
     * Verifies a part of a bucket in the files. When a series of calls has reached the end of all buckets, it has found
     * any corruption that the records had before the first call. That includes keys, records that are in a cache, and
     * the last batch. Blocks.
     *
     * <p>{@link #write} and {@link #reclaim} may run between any two calls. The position must stay usable, and the
     * series must still end. For an empty store, the first call ends it.
     *
     * <p>The default reads a view. A durable engine that keeps data in memory must read the files instead.
     *
     * @param from empty at the start of the bucket, otherwise {@link ScrubResult#next} of the last call on this store
     * @param bytesMax positive; the call ends with the record or page that reaches this size
     * @throws CorruptStoreException if the files do not hold what was written
     */
    default ScrubResult scrub(Bucket bucket, Bytes from, long bytesMax) {
        try (var view = view()) {
            return ScrubResult.byReading(view, bucket, from, bytesMax);
        }
    }

    /** Closes the store, and releases its lock. All views must be closed already. */
    @Override
    void close();
}
