// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.util.List;
import org.kvorum.api.kv.PairBytes;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.TxnOpResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;

/** Encodes the responses of the KV service. Copies stored pairs without decoding them. */
final class KvResponses {
    private static final int PAIR_OVERHEAD = 6;
    private static final int TAIL = 32;

    private final Headers headers;

    KvResponses(Headers headers) {
        this.headers = headers;
    }

    Bytes range(RangeResult.Rows rows) {
        var out = headers.begin(rows.revision(), size(rows.kvs()));
        rows(out, rows.kvs(), rows.more(), rows.count());
        return out.toBytesInPlace();
    }

    /** Returns a chunk of a stream that is not the last one. It contains only pairs. */
    static LargeMessage chunk(List<Bytes> pairs) {
        return chunk(new WireWriter(0), pairs, false, 0);
    }

    /** Returns the chunk that ends a stream. */
    LargeMessage lastChunk(long revision, List<Bytes> pairs, boolean more, long count) {
        return chunk(headers.begin(revision, 0), pairs, more, count);
    }

    private static LargeMessage chunk(WireWriter header, List<Bytes> pairs, boolean more, long count) {
        var range = new PairsMessage()
                .fields(header)
                .pairs(2, pairs)
                .fields(new WireWriter(TAIL).bool(3, more).varint(4, count));
        return new PairsMessage().message(1, range);
    }

    Bytes put(long revision, WriteResult.Put put) {
        var prevKv = put.prevKv();
        if (prevKv == null) {
            return headers.only(revision);
        }
        return headers.begin(revision, prevKv.length() + PAIR_OVERHEAD + TAIL)
                .bytesPresent(2, prevKv)
                .toBytesInPlace();
    }

    Bytes deleted(long revision, WriteResult.Deleted deleted) {
        var out = headers.begin(revision, size(deleted.prevKvs()));
        deleted(out, deleted);
        return out.toBytesInPlace();
    }

    Bytes txn(long revision, WriteResult.Txn txn) {
        var out = headers.begin(revision, size(txn));
        txn(out, txn);
        return out.toBytes();
    }

    private static void rows(WireWriter out, List<Bytes> pairs, boolean more, long count) {
        pairs(out, 2, pairs);
        out.bool(3, more).varint(4, count);
    }

    private static void pairs(WireWriter out, int field, List<Bytes> pairs) {
        for (var pair : pairs) {
            out.bytesPresent(field, pair);
        }
    }

    private static void deleted(WireWriter out, WriteResult.Deleted deleted) {
        out.varint(2, deleted.deleted());
        pairs(out, 3, deleted.prevKvs());
    }

    private static void txn(WireWriter out, WriteResult.Txn txn) {
        out.bool(2, txn.succeeded());
        for (var response : txn.responses()) {
            out.message(3, op -> op(op, response));
        }
    }

    /** Returns the encoded result of one operation of a transaction. */
    static WireWriter operation(TxnOpResult result) {
        var out = new WireWriter(TAIL);
        op(out, result);
        return out;
    }

    private static void op(WireWriter out, TxnOpResult result) {
        switch (result) {
            case RangeResult.Rows rows ->
                out.message(1, range -> {
                    nestedHeader(range, rows.revision());
                    rows(range, rows.kvs(), rows.more(), rows.count());
                });
            case WriteResult.Put put ->
                out.message(2, body -> {
                    nestedHeader(body, put.revision());
                    pairs(body, 2, put.prevKvs());
                });
            case WriteResult.Deleted deleted ->
                out.message(3, body -> {
                    nestedHeader(body, deleted.revision());
                    deleted(body, deleted);
                });
            case WriteResult.Txn txn ->
                out.message(4, body -> {
                    // As in etcd, the header of a nested transaction is present but empty.
                    body.message(1, header -> {});
                    txn(body, txn);
                });
        }
    }

    /** Writes a header inside of a transaction, which contains only the revision. */
    static WireWriter nestedHeader(WireWriter out, long revision) {
        return out.message(1, header -> header.varint(3, revision));
    }

    private static int size(List<Bytes> pairs) {
        long size = TAIL + PairBytes.of(pairs) + (long) PAIR_OVERHEAD * pairs.size();
        return (int) Math.min(size, Integer.MAX_VALUE - Headers.BYTES_MAX - TAIL);
    }

    private static int size(WriteResult.Txn txn) {
        int size = TAIL;
        for (var response : txn.responses()) {
            size += TAIL;
            switch (response) {
                case RangeResult.Rows rows -> size += size(rows.kvs());
                case WriteResult.Txn nested -> size += size(nested);
                case WriteResult.Put _, WriteResult.Deleted _ -> {}
            }
        }
        return size;
    }
}
