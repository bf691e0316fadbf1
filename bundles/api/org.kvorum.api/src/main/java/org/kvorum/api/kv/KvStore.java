// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.TxnRequest;
import org.kvorum.spi.storage.StoreView;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The key-value store with all revisions since the last compaction.
 *
 * <p>Writes ({@link #put}, {@link #deleteRange}, {@link #txn}, {@link #deleteKeys}, {@link #compact}, {@link #publish})
 * are called on the apply loop only, with requests that the edge has validated. A write sees all earlier writes.
 * Readers and listeners see them only after {@link #publish()}, which the apply loop calls after each batch of entries
 * and before it responds to any of them. Reads are thread-safe, see the last published state and never wait for a
 * writer; they may read the disk.
 *
 * <p>No read loads more than one record or a limited number of bytes. A larger result stays in the store, as
 * {@link StoredPairs} or as a {@link StoredRevision}.
 */
@ProviderType
public interface KvStore extends AutoCloseable {
    /** Returns the published revision; 1 for a store that was never written to. */
    long revision();

    /** Returns the revision of the last write, even if it is not published yet. Apply loop only. */
    long writtenRevision();

    /** Returns the compact revision, -1 if never compacted. */
    long compactRevision();

    /**
     * Reads a key range, with all of etcd's options. Returns {@code Compacted} also if a compaction removes the
     * revision during the read.
     */
    RangeResult range(RangeRequest request);

    /** Estimates how many keys the request must visit. Cheap; used to decide whether an event loop may serve it. */
    long estimateKeys(RangeRequest request);

    /** Runs a transaction that only reads. */
    WriteResult readTxn(TxnRequest request);

    /**
     * Returns the encoded pair of the key at the revision; {@code null} if the key did not exist or the revision is
     * compacted.
     */
    @Nullable
    Bytes valueAt(Bytes key, long revision);

    /** Writes a key. */
    WriteResult put(PutRequest request);

    /**
     * Deletes a key range.
     *
     * @param wantReads whether a client of this member waits for the result; if not, the previous pairs are not read
     */
    WriteResult deleteRange(DeleteRangeRequest request, boolean wantReads);

    /**
     * Runs a transaction.
     *
     * @param wantReads whether a client of this member waits for the result; if not, its reads are skipped
     */
    WriteResult txn(TxnRequest request, boolean wantReads);

    /**
     * Deletes keys in the given order as one revision, when a lease ends. Creates no revision if none of the keys
     * exists.
     */
    WriteResult deleteKeys(List<Bytes> keys);

    /** Makes revisions below this one unreadable and starts to delete them in slices. */
    CompactResult compact(long revision);

    /** Makes all writes so far visible to readers, then calls the listeners. */
    void publish();

    /**
     * Estimates the memory of the events and results since the last {@link #publish()}. A short request can cause large
     * ones, as with {@code prev_kv} or {@code ignore_value}. Apply loop only.
     */
    long unpublishedBytes();

    /**
     * Returns whether compacted revisions are still in the index. Every {@link #publish()} removes a few of them; if
     * there are no writes, the apply loop calls it just for that.
     */
    boolean isCompactingIndex();

    /**
     * Adds a listener. Thread-safe. The listener may miss revisions that are published during this call, so compare
     * with {@link #revision()} afterwards.
     */
    void addListener(KvListener listener);

    /**
     * Removes a listener. Thread-safe. Waits for a running call of the listener; no call follows after this returns.
     */
    void removeListener(KvListener listener);

    /**
     * Returns the changes of the revisions from {@code fromRevision} to {@code toRevision} (inclusive, both published),
     * oldest first. Returns only complete revisions, and stops after about {@code eventsMax} changes, or before the
     * revision that exceeds {@link KvOptions#historyBytesMax}. If that is the first one, and it has several changes,
     * the result ends before {@code fromRevision}: use {@link #openRevision}. Empty if {@code fromRevision} is above
     * {@code toRevision}.
     *
     * @throws CompactedException if {@code fromRevision} is below the compact revision
     */
    History history(long fromRevision, long toRevision, int eventsMax);

    /**
     * Opens the changes of a published revision; reads nothing yet. The caller closes the result.
     *
     * @throws CompactedException if the revision is below the compact revision
     */
    StoredRevision openRevision(long revision);

    /**
     * Keeps the changes from a revision on readable; reads nothing. Only for a {@link KvListener} that is being told of
     * this revision: no compaction that is published together with it has begun then. The caller closes the result.
     */
    HeldHistory holdHistory(long fromRevision);

    /**
     * Computes etcd's HashKV up to the revision; 0 for the current one. Reads all records, which takes seconds for a
     * large store.
     */
    KvHash hashKv(long revision);

    /**
     * Returns the hashes that the latest compactions have computed, oldest first. {@link #hashKv} returns the same
     * value for the revision of such a compaction, although its records are deleted.
     */
    List<KvHash.Value> compactionHashes();

    /** Computes etcd's Hash over all buckets. Reads all records. */
    int hash();

    /**
     * Builds the index of a state that will replace the current one. Blocks. Thread-safe.
     *
     * @throws org.kvorum.spi.storage.StorageException if both indexes and the leases together would exceed
     *     {@link KvOptions#indexBytesMax}
     */
    Successor prepare(StoreView view);

    /**
     * Replaces the state by a later one of the same history. Readers see either the old or the new state. Listeners
     * receive only the last revision with its changes, as if they had missed the ones before. An unfinished compaction
     * of the new state continues. Called on the apply loop, when all writes are published.
     *
     * @param switchOver replaces the state of the backend and of the leases too; called once
     */
    void replaceBy(Successor successor, Runnable switchOver);

    /** Returns the number of existing keys at the published revision. */
    long keys();

    /**
     * Returns the number and size of the existing keys in a range at the published revision. Fast for any number of
     * keys.
     */
    KeyUsage usage(KeyRange range);

    /**
     * Visits the existing keys in a range at the published revision, in their order. Reads only the index.
     *
     * @param visitor returns whether to continue
     * @return whether the visitor has never returned {@code false}
     */
    boolean visitKeys(KeyRange range, Predicate<Bytes> visitor);

    /**
     * Estimates which prefixes hold the most bytes, history included; the largest first. Visits the whole index, and
     * reads a few hundred records at most.
     */
    List<PrefixSize> largestPrefixes(int countMax);

    /**
     * The heap that each existing key is charged for its deletion: the tombstone in the index, and the references to it
     * until it is in the storage engine.
     */
    int TOMBSTONE_BYTES = 48;

    /**
     * Estimates the heap size of the index, with old revisions and with the memory to delete all keys, at the last
     * {@link #publish()}. Thread-safe.
     */
    long indexBytes();

    /**
     * Estimates the heap that a storage engine needs to delete all keys in one batch. Thread-safe.
     *
     * @param bytesPerWrite its {@link org.kvorum.spi.storage.Store#memoryBytesPerWrite}
     */
    long batchBytes(int bytesPerWrite);

    /** Stops background work. The backend stays open. */
    @Override
    void close();

    /** The index of a state that will replace the current one. */
    @ProviderType
    interface Successor {
        /** Returns its revision. */
        long revision();
    }

    /**
     * A part of the history.
     *
     * @param events the changes, oldest first
     * @param lastRevision the last complete revision in this part, even if it has no changes here
     */
    record History(List<KvEvent> events, long lastRevision) {}

    /** The lessor as the store needs it during writes; called on the apply loop. */
    @ProviderType
    interface LeaseBook {
        /** Returns whether the lease exists. */
        boolean exists(long lease);

        /** Returns the lease the key is attached to, 0 for none. */
        long leaseOf(Bytes key);

        /** Attaches the key to an existing lease and detaches it from any other; 0 only detaches. */
        void attach(Bytes key, long lease);

        /** Estimates the heap size of the leases and of their attached keys. Thread-safe. */
        long allocatedBytes();
    }
}
