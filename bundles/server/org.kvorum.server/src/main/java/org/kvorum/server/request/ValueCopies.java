// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.Command;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;

/**
 * Refuses to propose a transaction that copies more values with {@code ignore_value} than the heap can hold. They are
 * in memory at the same time, so a committed one would crash every member, and again at each start. Thread-safe.
 */
final class ValueCopies {
    /** A value is in its record, and in a page of the engine. */
    private static final int COPIES = 2;

    /** The memory for the copies that are proposed and not applied yet. */
    private final AtomicLong running = new AtomicLong();

    private final Supplier<? extends CompletableFuture<?>> catchUp;

    /** The result of {@code catchUp} completes when the store has all committed entries. */
    ValueCopies(Supplier<? extends CompletableFuture<?>> catchUp) {
        this.catchUp = catchUp;
    }

    /** Proposes the command, if there is space for the values that it copies. */
    <T> CompletableFuture<T> propose(
            Command command, KvStore store, MemoryBudget memory, Supplier<CompletableFuture<T>> proposal) {
        if (command instanceof TxnRequest txn && 0 < sum(txn, key -> 1)) {
            return catchUp.get()
                    .thenCompose(unused -> reserve(
                            COPIES
                                    * sum(txn, key -> store.usage(KeyRange.single(key))
                                            .bytes()),
                            memory,
                            proposal));
        }
        return proposal.get();
    }

    private <T> CompletableFuture<T> reserve(
            long needed, MemoryBudget memory, Supplier<CompletableFuture<T>> proposal) {
        long free = Math.max(0, memory.bytes(Share.DATA) - memory.dataBytes()) + memory.bytes(Share.RESERVE) / 2;
        if (free < needed) {
            throw new RequestException(
                    ErrorCode.REQUEST_TOO_LARGE,
                    "the values that ignore_value copies need " + needed
                            + " bytes of memory, but only " + free
                            + " are free; split the transaction, or give the member a larger heap");
        }
        if (free < running.addAndGet(needed)) {
            running.addAndGet(-needed);
            throw new RequestException(ErrorCode.TOO_MANY_REQUESTS);
        }
        var response = proposal.get();
        return response.whenComplete((result, failure) -> running.addAndGet(-needed));
    }

    /** Adds the sizes of the copied values, in the larger branch. */
    private static long sum(TxnRequest txn, ToLongFunction<Bytes> size) {
        return Math.max(sum(txn.success(), size), sum(txn.failure(), size));
    }

    private static long sum(List<RequestOp> branch, ToLongFunction<Bytes> size) {
        long bytes = 0;
        for (var op : branch) {
            if (op instanceof RequestOp.Put put && put.request().ignoreValue()) {
                bytes += size.applyAsLong(put.request().key());
            } else if (op instanceof RequestOp.Txn nested) {
                bytes += sum(nested.request(), size);
            }
        }
        return bytes;
    }
}
