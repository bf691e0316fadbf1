// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.util.List;
import org.kvorum.api.client.DeleteResult;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.GetResult;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.OpResult;
import org.kvorum.api.client.PutResult;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.TxnResult;
import org.kvorum.api.kv.PairBytes;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.Messages;

/** Converts responses of the member to results of the client API. */
final class Results {
    /** The objects of an entry, approximately. */
    private static final int ENTRY_BYTES = 128;

    private Results() {}

    /**
     * Returns a {@link RangeResult} or a {@link WriteResult}, if its pairs may be loaded. Reads none of them.
     *
     * @throws KvorumException if they need more memory than the limit
     */
    static <T> T limited(T result, long bytesMax) {
        var stored = StoredPairs.in(result);
        long bytes = 0;
        for (var pairs : stored) {
            bytes += PairBytes.of(pairs) + (long) ENTRY_BYTES * pairs.size();
        }
        if (bytes > bytesMax) {
            stored.forEach(StoredPairs::release);
            throw new KvorumException(
                    StatusCode.RESOURCE_EXHAUSTED,
                    "the result needs " + bytes + " bytes, but the member's heap allows " + bytesMax
                            + ": read fewer keys at a time");
        }
        return result;
    }

    static GetResult get(RangeResult result) {
        return switch (result) {
            case RangeResult.Rows rows ->
                new GetResult(rows.revision(), entries(rows.kvs()), rows.more(), rows.count());
            case RangeResult.Compacted _ -> throw new KvorumException(ErrorCode.COMPACTED);
            case RangeResult.FutureRevision _ -> throw new KvorumException(ErrorCode.FUTURE_REVISION);
        };
    }

    /** Returns the result of a proposed write. */
    static WriteResult written(ApplyResult applied) {
        return ((ApplyResult.Kv) applied).result();
    }

    static PutResult put(WriteResult result) {
        var done = (WriteResult.Put) accepted(result);
        return new PutResult(done.revision(), Messages.optionalEntry(done.prevKv()));
    }

    static DeleteResult delete(WriteResult result) {
        var done = (WriteResult.Deleted) accepted(result);
        return new DeleteResult(done.revision(), done.deleted(), entries(done.prevKvs()));
    }

    static TxnResult txn(WriteResult result) {
        var done = (WriteResult.Txn) accepted(result);
        var results = done.responses().stream().map(Results::op).toList();
        return new TxnResult(done.revision(), done.succeeded(), results);
    }

    private static OpResult op(org.kvorum.api.kv.TxnOpResult result) {
        return switch (result) {
            case RangeResult.Rows rows -> get(rows);
            case WriteResult.Put put -> put(put);
            case WriteResult.Deleted deleted -> delete(deleted);
            case WriteResult.Txn txn -> txn(txn);
        };
    }

    private static WriteResult accepted(WriteResult result) {
        if (result instanceof WriteResult.Refused refused) {
            throw new KvorumException(refused.error());
        }
        return result;
    }

    private static List<KvEntry> entries(List<Bytes> encoded) {
        return encoded.stream().map(Messages::entry).toList();
    }
}
