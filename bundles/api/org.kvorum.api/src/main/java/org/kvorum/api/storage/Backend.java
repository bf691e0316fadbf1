// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The write-behind buffer in front of a store. Writes are visible immediately and reach the engine later in batches,
 * together with the index of the last log entry that they include. After a crash the member applies the later entries
 * of the log again.
 *
 * <p>{@link #put}, {@link #delete} and {@link #applied} are called on the apply loop only; all other methods are
 * thread-safe. Only {@link #get}, the cursors of {@link #view()} and {@link #close()} may block. After a failed write
 * to the engine every call throws {@link StorageException}.
 */
@ProviderType
public interface Backend extends AutoCloseable {
    /** Writes a record; visible to {@link #get} and new views immediately. */
    void put(Bucket bucket, Bytes key, Bytes value);

    /**
     * Like {@link #put} for many new records of {@link Bucket#KEY}, which are generated whenever they are read instead
     * of being kept in memory. Only {@link #writeBehind} may change them later.
     *
     * @param count at least 1
     * @param records returns a record by its index, in key order; thread-safe, and always with the same result
     */
    void putGenerated(int count, IntFunction<WriteBatch.Write> records);

    /** Returns the {@link Store#memoryBytesPerWrite} of the current store. */
    int memoryBytesPerWrite();

    /** Deletes a record. */
    void delete(Bucket bucket, Bytes key);

    /**
     * Declares that all writes so far are the effects of the log up to this index. The index is committed in the same
     * batch. A commit never contains only a part of the writes between two calls: after the first call, writes reach
     * the engine only up to the last call. After writes that belong to no entry, call it again with the same index.
     */
    void applied(long index, long term);

    /** Returns the index of {@link #applied} that was stored when the current store was opened; 0 for a new store. */
    long consistentIndex();

    /** Returns the term of {@link #consistentIndex()}. */
    long consistentTerm();

    /**
     * Starts to commit all writes so far; completes when the engine has them, on disk if it is durable. If an entry is
     * only partly written, the commit waits for its {@link #applied}. Completes on the commit loop; fails with
     * {@link StorageException} if the engine does.
     */
    CompletableFuture<Void> commit();

    /**
     * Adds writes that belong to no log entry, such as the deletion of compacted records, to the next commit.
     * Thread-safe. They must not change records that {@link #put} may still write.
     */
    CompletableFuture<Void> writeBehind(WriteBatch batch);

    /**
     * Stores a few bytes beside the buckets, together with all earlier writes, in place of the last ones. So a store
     * that has them descends from the state at this call. Thread-safe; completes like {@link #commit}.
     */
    CompletableFuture<Void> stamp(Bytes stamp);

    /**
     * Returns the {@link #stamp} that the first store had when it was opened. Empty if it had none, or if other
     * software, such as etcd, may have changed the store after it.
     */
    Bytes foundStamp();

    /**
     * Returns the number of records that {@link Bucket#KEY} had in that store, if nobody has checked that they are all
     * there. An index from a hint is then valid only if it has as many.
     */
    default OptionalLong uncheckedKeyRecords() {
        return OptionalLong.empty();
    }

    /**
     * Keeps all writes in memory until {@link #resumeCommits}. If the backend is closed before that, they are dropped,
     * and the store is unchanged. Call it before the first write.
     */
    void holdCommits();

    /** Ends {@link #holdCommits}. */
    void resumeCommits();

    /** Returns how many writes wait for a commit. If there are too many, the apply loop pauses. */
    int pendingWrites();

    /**
     * Returns the size in bytes of the pending writes to {@link Bucket#KEY}. If it is too large, the apply loop pauses.
     */
    long pendingBytes();

    /** Returns the value of the key, or {@code null}; sees all writes before the call. */
    @Nullable
    Bytes get(Bucket bucket, Bytes key);

    /** Returns an immutable view of all writes before the call. The caller must close it. */
    StoreView view();

    /**
     * Returns the bytes allocated as etcd counts them for quota and status: whole pages, including freed ones until
     * {@link #defragment}. This is the {@link DatabaseStore#databaseSize} if there is one, with space for the pending
     * writes.
     */
    long sizeBytes();

    /** Returns the bytes in use as etcd counts them. */
    long sizeInUseBytes();

    /** Returns how many bytes the engine takes on disk. */
    long diskBytes();

    /**
     * Reclaims free space while reads and writes continue; completes when done, on the commit loop. Waits for older
     * views, because they hold that space, and fails with {@link StorageException} if one of them stays open for half a
     * minute.
     */
    CompletableFuture<Void> defragment();

    /**
     * Begins a pass over the files of the store. A step waits for a running commit, and delays the next one. If the
     * store is replaced, the pass starts again on the new one.
     */
    ScrubPass scrub();

    /**
     * Prepares a store to replace the current one. Thread-safe. Blocks, because it may read the whole store.
     *
     * @param store not used elsewhere; the backend owns it from now on
     */
    Successor prepare(Store store);

    /**
     * Replaces the current store by a prepared one, atomically: later calls see only the new store, including its
     * {@link #consistentIndex()}, while open views keep the old state. Discards earlier writes that are not committed
     * and completes their commits. Called on the apply loop; waits for a running commit.
     *
     * @return completes when all views of the old store are closed and the store itself is closed
     */
    CompletableFuture<Void> replaceBy(Successor successor);

    /**
     * Starts to copy all records to an empty store of another engine, while reads and writes continue. Both stores
     * receive new commits. The current store stays in use until {@link Migration#cutOver}; if the target fails, only
     * the migration fails. Only one migration at a time; {@link #replaceBy} and {@link #close} abort it.
     *
     * @param target not used elsewhere; the backend owns it from now on, and closes it if the migration fails
     * @param targetDurable whether the engine of the target is durable
     * @throws IllegalStateException if a migration is running
     */
    default Migration migrateTo(Store target, boolean targetDurable) {
        throw new UnsupportedOperationException("this backend does not support switching the storage engine");
    }

    /**
     * Reports corruption that the caller has found in the records to the callback of {@link BackendFactory#open}, and
     * returns the exception to be thrown.
     */
    CorruptStoreException corrupt(CorruptStoreException corruption);

    /** Returns whether the current engine is durable; a migration may change it. */
    boolean durable();

    /**
     * Commits pending writes and closes the store. Call it after the apply loop has stopped and all views are closed,
     * and not on the commit loop (deadlock).
     */
    @Override
    void close();

    /** A store that is ready to replace the current one. */
    @ProviderType
    interface Successor extends AutoCloseable {
        /** Returns an immutable view of the store; the caller must close it. */
        StoreView view();

        /** Closes the store, unless the backend uses it already. */
        @Override
        void close();
    }

    /** A running copy of all records to a store of another engine. Thread-safe. */
    @ProviderType
    interface Migration {
        /**
         * Completes on the commit loop when the target has all records of the current store. From then on, a commit
         * completes when both stores have it. Fails with {@link StorageException} if the target fails or the migration
         * is aborted; the target is closed then.
         */
        CompletableFuture<Void> copied();

        /**
         * Makes the target the current store, between two commits, after {@link #copied} has completed. The content
         * stays the same, and open views stay valid.
         *
         * @param point runs on the commit loop when both stores are equal; no commit runs meanwhile. If it throws, the
         *     migration fails
         * @return completes when the target is in use; fails like {@link #copied}, or with the exception of the point
         */
        CompletableFuture<Void> cutOver(Point point);

        /** Completes when the target is in use, all views of the old store are closed, and the old store is closed. */
        CompletableFuture<Void> left();

        /**
         * Aborts the migration and closes the target. Waits for a running commit.
         *
         * @param reason the explanation for the failed futures
         * @return {@code false} if it is too late, because the target is in use
         */
        boolean abort(String reason);

        /** Returns the least {@link Backend#sizeBytes} with the target. Only for the point of {@link #cutOver}. */
        long targetSizeBytes();

        /** Returns how many records have been copied. */
        long recordsCopied();

        /** Returns the estimated part of the data that has been copied, from 0 to 1. */
        double fraction();

        /** The step that decides which of two equal stores is opened after a restart. */
        @FunctionalInterface
        @ProviderType
        interface Point {
            /** Records the target as the current store, durably. Blocks. */
            void reached() throws IOException;
        }
    }
}
