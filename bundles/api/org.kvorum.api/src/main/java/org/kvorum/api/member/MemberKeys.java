// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.kv.KeyIndex;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.TxnRequest;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The keys of a member: reads, transactions and watches. Other writes are {@linkplain KvorumMember#propose proposed}.
 *
 * <p>The rules of {@link KvorumMember} for threads, failures and the admission apply.
 */
@ProviderType
public interface MemberKeys {
    /** Reads keys, linearizably unless the request is serializable. Completes immediately if that is safe and cheap. */
    CompletableFuture<RangeResult> range(RangeRequest request, Caller caller);

    /**
     * Runs a job that reads the pairs of a {@link #range}, on a thread that may block. The reads of all users take
     * turns.
     *
     * @return completes after the job; fails like the job, or if the member stops before
     */
    CompletableFuture<Void> readPairs(RangeRequest request, Caller caller, Runnable job);

    /** Like {@link #readPairs}, for a job that loads watch events for a client in this process. */
    default CompletableFuture<Void> readEvents(Runnable job) {
        return readPairs(RangeRequest.of(Bytes.EMPTY, Bytes.EMPTY), Caller.process(), job);
    }

    /** Runs a transaction: locally if it only reads, otherwise through the log. */
    CompletableFuture<WriteResult> txn(TxnRequest request, Caller caller);

    /**
     * Reads a page of keys from the continuous backup. Needs the role {@code root}. The first read of a point in time
     * restores it in a temporary directory, which may take minutes.
     *
     * @return a few megabytes at most, all in memory; their revision is that of the point in time. Fails with
     *     {@link ErrorCode#NO_BACKUP} or {@link ErrorCode#BACKUP_UNREADABLE}
     */
    CompletableFuture<RangeResult.Rows> rangeBackup(BackupRange request, Caller caller);

    /** Returns when the revisions were written, up to the last one that was acknowledged before the call. */
    CompletableFuture<RevisionTimes> revisionTimes(Caller caller);

    /**
     * Admits a request that reads keys, and then runs its job outside of the event loops. The job sees the local state,
     * like a serializable read, and only the ranges that the request names.
     */
    <T> CompletableFuture<T> browse(AdmissionRequest request, Caller caller, Function<KeyIndex, T> job);

    /** Returns the latest revision that readers see. Cheap. */
    long revision();

    /** See {@link KvStore#compactRevision}. Cheap. */
    long compactRevision();

    /** Returns the number of keys; see {@link KvStore#keys}. Cheap. */
    long count();

    /** See {@link KvStore#hash}. Reads the whole database, and blocks. */
    int hash();

    /** See {@link KvStore#hashKv}. Reads all keys, and blocks. */
    KvHash hashKv(long revision);

    /** Returns the size of the largest result or watch message that a client in this process may load. */
    long wholeResponseBytes();

    /** Returns the value of {@code --max-txn-ops}. */
    int txnOpsMax();

    /**
     * Starts a request of an application on an event loop of the member, in the order of the calls. The other methods
     * may enter the storage engine on the calling thread, where an interrupt would close its files.
     */
    <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> request);

    /** Returns the watch API. */
    WatchHub watches();
}
