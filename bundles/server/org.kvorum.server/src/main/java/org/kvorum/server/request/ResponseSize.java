// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.ClientCall.ResponseMemory;
import org.kvorum.api.kv.KeyUsage;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.Command;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;

/**
 * The estimated size of the pairs in a response, from the index alone. The keys may change before the request runs.
 *
 * @param results the number of operations that return pairs
 * @param keys the number of pairs
 * @param bytes their length
 */
record ResponseSize(long results, long keys, long bytes) {
    private static final ResponseSize NONE = new ResponseSize(0, 0, 0);

    /** The values of a larger result stay in the store. */
    private static final long IN_MEMORY_BYTES_MAX = 64 * 1024;

    /** Beyond that limit, a result of a transaction takes at most this much: as a short one, or as its objects. */
    private static final long RESULT_BYTES = 1024;

    /** The revisions, the version and the framing of a pair. */
    private static final long PAIR_BYTES = 24;

    /** A call is charged about as much for its own objects. */
    private static final long NEGLIGIBLE_BYTES = 2 * 1024;

    static ResponseSize of(KvStore store, @Nullable Command request) {
        return switch (request) {
            case RangeRequest range when !range.countOnly() -> of(range, store.usage(range.range()), store.revision());
            case PutRequest put when put.prevKv() -> of(store.usage(KeyRange.single(put.key())));
            case DeleteRangeRequest delete when delete.prevKv() -> of(store.usage(delete.range()));
            case TxnRequest txn -> of(store, txn.success()).max(of(store, txn.failure()));
            case null, default -> NONE;
        };
    }

    private static ResponseSize of(KeyUsage usage) {
        return new ResponseSize(1, usage.keys(), usage.bytes() + usage.keys() * PAIR_BYTES);
    }

    private static ResponseSize of(RangeRequest range, KeyUsage usage, long revision) {
        var all = of(usage);
        long keys = range.limit() > 0 ? Math.min(range.limit(), all.keys) : all.keys;
        // The index has only the sum of the lengths, and only for the current revision.
        boolean past = 0 < range.revision() && range.revision() < revision;
        return new ResponseSize(1, keys, past ? IN_MEMORY_BYTES_MAX + 1 : all.bytes);
    }

    private static ResponseSize of(KvStore store, List<RequestOp> branch) {
        var sum = NONE;
        for (var op : branch) {
            var next = of(store, op.request());
            sum = new ResponseSize(sum.results + next.results, sum.keys + next.keys, sum.bytes + next.bytes);
        }
        return sum;
    }

    private ResponseSize max(ResponseSize other) {
        return new ResponseSize(
                Math.max(results, other.results), Math.max(keys, other.keys), Math.max(bytes, other.bytes));
    }

    boolean isNegligible() {
        return bytes <= NEGLIGIBLE_BYTES;
    }

    /** See {@link ResponseMemory#reserve}. */
    CompletableFuture<Runnable> reserve(ResponseMemory memory) {
        long inMemory = IN_MEMORY_BYTES_MAX + Math.max(0, results - 1) * RESULT_BYTES;
        return bytes <= IN_MEMORY_BYTES_MAX
                ? memory.reserve(bytes, 0)
                : memory.reserve(Math.min(bytes, inMemory), inMemory + keys * StoredPairs.ROW_BYTES);
    }
}
