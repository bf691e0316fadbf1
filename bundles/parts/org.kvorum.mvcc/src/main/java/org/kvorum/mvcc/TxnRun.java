// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.kv.KvStore.LeaseBook;
import org.kvorum.api.kv.PairBytes;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.api.kv.TxnOpResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Compare;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;

/**
 * One run of a transaction, with the rules of etcd's package {@code txn}. The first pass evaluates the conditions and
 * checks the operations of the chosen branches, all on the state before. The second pass executes these operations.
 */
final class TxnRun {
    private final Records records;
    private final RangeReads reads;
    private final PublishedState before;
    private final @Nullable RevisionWriter writer;
    private final @Nullable LeaseBook leases;
    private final boolean wantReads;
    private final StoreSeries series;

    /** For each transaction that remains to be executed, whether its conditions hold; outer transactions first. */
    private final Queue<Boolean> outcomes = new ArrayDeque<>();

    /** The results with pairs that are still in the store. */
    private final List<StoredPairs> stored = new ArrayList<>(0);

    /**
     * The memory that further results may use. A short transaction can read the same keys many times, so its own size
     * is no limit.
     */
    private long responseBytesLeft;

    private boolean responseTooLarge;

    /** The size of the results that are in memory. */
    private long shortBytes;

    /** The number of reads that the writer does not count: conditions, and reads of a transaction without writes. */
    private int readOperations;

    private TxnRun(
            Records records,
            RangeReads reads,
            PublishedState before,
            @Nullable RevisionWriter writer,
            @Nullable LeaseBook leases,
            boolean wantReads,
            StoreSeries series) {
        this.series = series;
        this.records = records;
        this.reads = reads;
        this.before = before;
        this.writer = writer;
        this.leases = leases;
        this.wantReads = wantReads;
    }

    /** Creates a run that only reads from the snapshot. Thread-safe. */
    static TxnRun reading(Records records, RangeReads reads, PublishedState snapshot, StoreSeries series) {
        return new TxnRun(records, reads, snapshot, null, null, true, series);
    }

    /** Creates a run that writes. Apply loop only. */
    static TxnRun writing(
            Records records,
            RangeReads reads,
            RevisionWriter writer,
            long compactRevision,
            LeaseBook leases,
            boolean wantReads,
            StoreSeries series) {
        var before = new PublishedState(writer.root(), writer.revision(), compactRevision);
        return new TxnRun(records, reads, before, writer, leases, wantReads, series);
    }

    /**
     * Runs the transaction; the caller closes the writer's revision. If the response is too large, the writes are made
     * nevertheless, as on all other members.
     */
    WriteResult run(TxnRequest txn, long responseBytesMax) {
        responseBytesLeft = responseBytesMax;
        var refused = prepare(txn);
        if (refused != null) {
            return new WriteResult.Refused(refused);
        }
        WriteResult result;
        try {
            result = execute(txn);
        } catch (RuntimeException e) {
            stored.forEach(StoredPairs::release);
            throw e;
        }
        series.ended(readOperations);
        if (responseTooLarge) {
            stored.forEach(StoredPairs::release);
            return new WriteResult.Refused(ErrorCode.TXN_RESPONSE_TOO_LARGE);
        }
        return result;
    }

    /** Chooses the branches, and returns the error of their first operation that would fail. */
    private @Nullable ErrorCode prepare(TxnRequest txn) {
        boolean succeeded = holds(txn.compare());
        outcomes.add(succeeded);
        for (var op : succeeded ? txn.success() : txn.failure()) {
            var refused = switch (op) {
                case RequestOp.Put(var put) -> check(put);
                case RequestOp.Range(var range) -> check(range);
                case RequestOp.Txn(var nested) -> prepare(nested);
                case RequestOp.DeleteRange _, RequestOp.Unset _ -> null;
            };
            if (refused != null) {
                return refused;
            }
        }
        return null;
    }

    private boolean holds(List<Compare> guards) {
        for (var guard : guards) {
            if (!holds(guard)) {
                return false;
            }
        }
        return true;
    }

    private boolean holds(Compare guard) {
        ranged();
        var found = new boolean[1];
        boolean all = RangeReads.walk(before, before.revision(), guard.range(), entry -> {
            found[0] = true;
            return holds(guard, entry);
        });
        if (found[0]) {
            return all;
        }
        return guard.target() != Compare.VALUE && related(guard, Long.compare(0, missingNumber(guard)));
    }

    private boolean holds(Compare guard, KeyState entry) {
        return related(
                guard,
                switch (guard.target()) {
                    case Compare.VERSION -> Long.compare(entry.version(), guard.numberFor(Compare.VERSION));
                    case Compare.CREATE -> Long.compare(entry.create(), guard.numberFor(Compare.CREATE));
                    case Compare.MOD -> Long.compare(entry.mod(), guard.numberFor(Compare.MOD));
                    case Compare.LEASE ->
                        Long.compare(RecordCodec.lease(records.read(entry)), guard.numberFor(Compare.LEASE));
                    case Compare.VALUE ->
                        RecordCodec.value(records.read(entry))
                                .compareTo(guard.unionField() == 7 ? guard.value() : Bytes.EMPTY);
                    default -> 0;
                });
    }

    private static long missingNumber(Compare guard) {
        return switch (guard.target()) {
            case Compare.VERSION, Compare.CREATE, Compare.MOD, Compare.LEASE -> guard.numberFor(guard.target());
            default -> 0;
        };
    }

    private static boolean related(Compare guard, int order) {
        return switch (guard.result()) {
            case Compare.EQUAL -> order == 0;
            case Compare.GREATER -> order > 0;
            case Compare.LESS -> order < 0;
            case Compare.NOT_EQUAL -> order != 0;
            default -> true;
        };
    }

    private @Nullable ErrorCode check(PutRequest put) {
        if (put.lease() != 0 && leases != null && !leases.exists(put.lease())) {
            return ErrorCode.LEASE_NOT_FOUND;
        }
        boolean needsKey = put.ignoreValue() || put.ignoreLease();
        return needsKey && before.root().findLive(put.key()) == null ? ErrorCode.KEY_NOT_FOUND : null;
    }

    private @Nullable ErrorCode check(RangeRequest range) {
        if (range.revision() == 0) {
            return null;
        }
        if (range.revision() > before.revision()) {
            return ErrorCode.FUTURE_REVISION;
        }
        // This includes negative numbers, which mean the current revision outside of transactions.
        return range.revision() < before.compactRevision() ? ErrorCode.COMPACTED : null;
    }

    private WriteResult.Txn execute(TxnRequest txn) {
        boolean succeeded = outcomes.remove();
        var responses = new ArrayList<TxnOpResult>();
        for (var op : succeeded ? txn.success() : txn.failure()) {
            switch (op) {
                case RequestOp.Range range -> {
                    if (wantReads && !dropsPairs()) {
                        var rows = read(range.request());
                        count(rows.kvs());
                        responses.add(rows);
                    }
                }
                case RequestOp.Txn nested -> responses.add(execute(nested.request()));
                case RequestOp.Put _, RequestOp.DeleteRange _, RequestOp.Unset _ -> responses.add(write(op));
            }
        }
        return new WriteResult.Txn(revisionSoFar(), succeeded, responses);
    }

    /**
     * Returns whether the response has no space for the pairs of the next result. Then it is incomplete, and the run
     * ends with an error.
     */
    private boolean dropsPairs() {
        responseTooLarge |= responseBytesLeft < 0;
        return responseTooLarge;
    }

    private void count(List<Bytes> pairs) {
        long bytes = Records.heapBytes(pairs);
        if (pairs instanceof StoredPairs later) {
            stored.add(later);
            long length = PairBytes.of(later);
            // A short result counts in full even in the store. That limits their number.
            bytes = records.isLarge(length) ? bytes : length;
        } else {
            shortBytes += bytes;
        }
        responseBytesLeft -= bytes;
    }

    /** Returns whether further results stay in the store, because the short ones add up to a large one. */
    private boolean isLazy() {
        return records.isLarge(shortBytes);
    }

    private void ranged() {
        readOperations++;
        series.ranged();
    }

    private RangeResult.Rows read(RangeRequest request) {
        if (writer == null) {
            ranged();
        } else {
            writer.ranged();
        }
        var now = writer == null
                ? before
                : new PublishedState(writer.root(), writer.revisionSoFar(), before.compactRevision());
        long at = request.revision() <= 0 ? now.revision() : request.revision();
        var rows = reads.read(now, at, at > before.revision(), isLazy(), request);
        if (writer != null) {
            writer.count(rows.kvs());
        }
        return rows;
    }

    private TxnOpResult write(RequestOp op) {
        if (writer == null) {
            throw new IllegalArgumentException("a read-only transaction contains a write");
        }
        return switch (op) {
            case RequestOp.Put put -> {
                var result = writer.put(put.request(), this::previous);
                count(result.prevKvs());
                yield result;
            }
            case RequestOp.DeleteRange delete -> {
                var result = writer.delete(
                        delete.request().range(), delete.request().prevKv() && wantReads && !dropsPairs(), isLazy());
                count(result.prevKvs());
                yield result;
            }
            case RequestOp.Range _, RequestOp.Txn _, RequestOp.Unset _ ->
                throw new IllegalArgumentException("an operation with no variant passed the checks of the edge");
        };
    }

    private List<Bytes> previous(KeyState replaced) {
        return wantReads && !dropsPairs() ? records.pairs(List.of(replaced), before.revision(), isLazy()) : List.of();
    }

    private long revisionSoFar() {
        return writer == null ? before.revision() : writer.revisionSoFar();
    }
}
