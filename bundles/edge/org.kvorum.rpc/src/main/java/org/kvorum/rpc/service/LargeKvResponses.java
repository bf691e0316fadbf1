// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.PairBytes;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.api.kv.TxnOpResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Encodes the responses of the KV service with pairs that are still in the store, and those of transactions whose short
 * results add up. {@link KvResponses} encodes all others.
 */
final class LargeKvResponses {
    private static final int FIELDS = 64;

    /** More than one pair of the largest default size, which a put also returns in one piece. */
    private static final long WHOLE_BYTES_MAX = 2 << 20;

    private static final long PART_BYTES_MAX = 64 * 1024;

    private final Headers headers;

    LargeKvResponses(Headers headers) {
        this.headers = headers;
    }

    /** Returns the response, {@code null} if everything in it is in memory. */
    @Nullable
    LargeMessage of(RangeResult.Rows rows) {
        return isStored(rows) ? rows(new PairsMessage().fields(headers.begin(rows.revision(), 0)), rows) : null;
    }

    /** Returns the response, {@code null} if everything in it is in memory, and it is short. */
    @Nullable
    LargeMessage of(WriteResult result) {
        if (result instanceof WriteResult.Deleted deleted && isStored(deleted)) {
            return deleted(new PairsMessage().fields(headers.begin(deleted.revision(), 0)), deleted);
        }
        if (result instanceof WriteResult.Txn txn && (isStored(txn) || PairBytes.of(txn) > WHOLE_BYTES_MAX)) {
            return txn(new PairsMessage().fields(headers.begin(txn.revision(), 0)), txn);
        }
        return null;
    }

    private static boolean isStored(TxnOpResult result) {
        return switch (result) {
            case RangeResult.Rows rows -> rows.kvs() instanceof StoredPairs;
            case WriteResult.Deleted deleted -> deleted.prevKvs() instanceof StoredPairs;
            case WriteResult.Txn txn -> txn.responses().stream().anyMatch(LargeKvResponses::isStored);
            case WriteResult.Put put -> put.prevKvs() instanceof StoredPairs;
        };
    }

    private static PairsMessage rows(PairsMessage out, RangeResult.Rows rows) {
        return out.pairs(2, rows.kvs())
                .fields(new WireWriter(FIELDS).bool(3, rows.more()).varint(4, rows.count()));
    }

    private static PairsMessage deleted(PairsMessage out, WriteResult.Deleted deleted) {
        return out.fields(new WireWriter(FIELDS).varint(2, deleted.deleted())).pairs(3, deleted.prevKvs());
    }

    private static PairsMessage txn(PairsMessage out, WriteResult.Txn txn) {
        // Successive short results share a part, because a nested transaction may have thousands of them.
        var part = new WireWriter(FIELDS).bool(2, txn.succeeded());
        for (var response : txn.responses()) {
            if (isStored(response) || PairBytes.of(response) > PART_BYTES_MAX) {
                out.fields(part).message(3, operation(response));
                part = new WireWriter(FIELDS);
            } else {
                var encoded = KvResponses.operation(response).toBytesInPlace();
                if (part.length() + encoded.length() > PART_BYTES_MAX) {
                    out.fields(part);
                    part = new WireWriter(FIELDS);
                }
                part.bytesPresent(3, encoded);
            }
        }
        return out.fields(part);
    }

    private static PairsMessage operation(TxnOpResult result) {
        var out = new PairsMessage();
        return switch (result) {
            case RangeResult.Rows rows -> out.message(1, rows(header(rows.revision()), rows));
            case WriteResult.Deleted deleted -> out.message(3, deleted(header(deleted.revision()), deleted));
            case WriteResult.Txn txn -> out.message(4, txn(header(0), txn));
            case WriteResult.Put put -> out.message(2, header(put.revision()).pairs(2, put.prevKvs()));
        };
    }

    private static PairsMessage header(long revision) {
        return new PairsMessage().fields(KvResponses.nestedHeader(new WireWriter(FIELDS), revision));
    }
}
