// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.Command;
import org.kvorum.command.Compare;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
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

    /** Proposes the command, if there is space for the values that it copies. No new value exceeds the given size. */
    CompletableFuture<ApplyResult> propose(
            Command command,
            KvStore store,
            MemoryBudget memory,
            long valueBytesMax,
            Function<Command, CompletableFuture<ApplyResult>> proposal) {
        if (command instanceof TxnRequest txn && 0 < sum(txn, put -> 1)) {
            return catchUp.get().thenCompose(_ -> reserve(txn, store, memory, valueBytesMax, proposal));
        }
        return proposal.apply(command);
    }

    private CompletableFuture<ApplyResult> reserve(
            TxnRequest txn,
            KvStore store,
            MemoryBudget memory,
            long valueBytesMax,
            Function<Command, CompletableFuture<ApplyResult>> proposal) {
        // Read before the sizes, so that every change that they miss has a higher revision.
        long revision = store.revision();
        var puts = new ArrayList<PutRequest>();
        long needed = COPIES
                * sum(txn, put -> {
                    puts.add(put);
                    return store.usage(KeyRange.single(put.key())).bytes();
                });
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
        boolean mayOutgrow = free < needed + COPIES * sum(txn, put -> valueBytesMax);
        var response = mayOutgrow ? ifUnchanged(txn, puts, revision, proposal) : proposal.apply(txn);
        return response.whenComplete((result, failure) -> running.addAndGet(-needed));
    }

    /**
     * Proposes the transaction on the condition that the copied values were not written after the revision. The
     * condition is in the log entry, so all members reach the same result, including etcd.
     */
    private static CompletableFuture<ApplyResult> ifUnchanged(
            TxnRequest txn,
            List<PutRequest> puts,
            long revision,
            Function<Command, CompletableFuture<ApplyResult>> proposal) {
        var unchanged = puts.stream()
                .map(put -> Compare.number(put.key(), Compare.MOD, Compare.LESS, revision + 1))
                .toList();
        var guarded = new TxnRequest(unchanged, List.of(new RequestOp.Txn(txn)), List.of());
        // This branch never runs. Older etcd releases overlook nested operations when they check the quota and the
        // permissions, and would apply an entry that the others refuse.
        var checks = new ArrayList<RequestOp>(List.of(new RequestOp.Put(puts.get(0))));
        puts.forEach(put -> checks.add(new RequestOp.Range(RangeRequest.of(put.key(), Bytes.EMPTY))));
        var entry = new TxnRequest(List.of(), List.of(new RequestOp.Txn(guarded)), checks);
        if (entry.isTooDeep()) {
            return RequestException.failed(ErrorCode.TOO_MANY_OPS);
        }
        return proposal.apply(entry).thenApply(applied -> {
            var guard = nested((WriteResult.Txn) ((ApplyResult.Kv) applied).result());
            if (!guard.succeeded()) {
                throw new RequestException(ErrorCode.TOO_MANY_REQUESTS);
            }
            return new ApplyResult.Kv(nested(guard), applied.revision());
        });
    }

    private static WriteResult.Txn nested(WriteResult.Txn result) {
        return (WriteResult.Txn) result.responses().get(0);
    }

    /** Adds the sizes of the copied values, in the larger branch. Visits both branches. */
    private static long sum(TxnRequest txn, ToLongFunction<PutRequest> size) {
        return Math.max(sum(txn.success(), size), sum(txn.failure(), size));
    }

    private static long sum(List<RequestOp> branch, ToLongFunction<PutRequest> size) {
        long bytes = 0;
        for (var op : branch) {
            switch (op) {
                case RequestOp.Put put when put.request().ignoreValue() -> bytes += size.applyAsLong(put.request());
                case RequestOp.Txn nested -> bytes += sum(nested.request(), size);
                case RequestOp.Range _, RequestOp.Put _, RequestOp.DeleteRange _, RequestOp.Unset _ -> {}
            }
        }
        return bytes;
    }
}
