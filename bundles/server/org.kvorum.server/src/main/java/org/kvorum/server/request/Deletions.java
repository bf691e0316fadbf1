// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.Command;
import org.kvorum.command.KeyAccess;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;

/**
 * Refuses to propose deletions that the heap cannot hold. A deletion is one revision, so all its records and events are
 * in memory at the same time. A committed one that is too large would crash every member, and again at each start. The
 * same is true for the values that a transaction copies with {@code ignore_value}. Thread-safe.
 */
final class Deletions {
    /** A value is in its record, and in a page of the engine. */
    private static final int COPIES = 2;

    /** The keys of the deletions that are proposed and not applied yet. */
    private final AtomicLong running = new AtomicLong();

    /**
     * Proposes the command, if there is space for the ranges that it deletes. The keys of a lease have their memory
     * reserved from the start.
     */
    <T> CompletableFuture<T> propose(
            Command command, KvStore store, MemoryBudget memory, Supplier<CompletableFuture<T>> proposal) {
        long sum = 0;
        for (var touch : command.touches()) {
            if (touch.kind() == KeyAccess.Kind.DELETE && !touch.keys().isSingle()) {
                sum += store.usage(touch.keys()).keys();
            }
        }
        // Counted as the number of deletions that need the same memory.
        long copies = command instanceof TxnRequest txn ? COPIES * copiedBytes(txn, store) / KvStore.DELETION_BYTES : 0;
        if (sum == 0 && copies == 0) {
            return proposal.get();
        }
        long keys = Math.min(sum, store.keys());
        // A part of the reserve is for this, so that a full member can still be emptied.
        long free = Math.max(0, memory.bytes(Share.DATA) - memory.dataBytes()) + memory.bytes(Share.RESERVE) / 2;
        long keysMax = free / KvStore.DELETION_BYTES;
        if (keysMax < keys) {
            throw new RequestException(
                    ErrorCode.DELETION_TOO_LARGE,
                    "the range has " + keys + " keys, but the heap is only large enough for " + keysMax
                            + "; delete smaller ranges, or give the member a larger heap");
        }
        long needed = keys + copies;
        if (keysMax < needed) {
            throw new RequestException(
                    ErrorCode.REQUEST_TOO_LARGE,
                    "the values that ignore_value copies need " + needed * KvStore.DELETION_BYTES
                            + " bytes of memory, but only " + free
                            + " are free; split the transaction, or give the member a larger heap");
        }
        if (keysMax < running.addAndGet(needed)) {
            running.addAndGet(-needed);
            throw new RequestException(ErrorCode.TOO_MANY_REQUESTS);
        }
        var response = proposal.get();
        return response.whenComplete((result, failure) -> running.addAndGet(-needed));
    }

    private static long copiedBytes(TxnRequest txn, KvStore store) {
        return Math.max(copiedBytes(txn.success(), store), copiedBytes(txn.failure(), store));
    }

    private static long copiedBytes(List<RequestOp> branch, KvStore store) {
        long bytes = 0;
        for (var op : branch) {
            if (op instanceof RequestOp.Put put && put.request().ignoreValue()) {
                bytes += store.usage(KeyRange.single(put.request().key())).bytes();
            } else if (op instanceof RequestOp.Txn nested) {
                bytes += copiedBytes(nested.request(), store);
            }
        }
        return bytes;
    }
}
