// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import java.util.List;
import org.kvorum.bytes.Bytes;

/** Sums the lengths of encoded pairs, in bytes. {@link StoredPairs} are neither read nor released. Thread-safe. */
public final class PairBytes {
    private PairBytes() {}

    /** Returns the total length of the pairs of a result, including those of nested transactions. */
    public static long of(TxnOpResult result) {
        return switch (result) {
            case RangeResult.Rows rows -> of(rows.kvs());
            case WriteResult.Deleted deleted -> of(deleted.prevKvs());
            case WriteResult.Put put -> of(put.prevKvs());
            case WriteResult.Txn txn -> {
                long bytes = 0;
                // no stream, because transactions may be nested deep
                for (var response : txn.responses()) {
                    bytes += of(response);
                }
                yield bytes;
            }
        };
    }

    /** Returns the total length of the pairs. */
    public static long of(List<Bytes> pairs) {
        var stored = pairs instanceof StoredPairs later ? later : null;
        long bytes = 0;
        for (int i = 0; i < pairs.size(); i++) {
            bytes += stored == null ? pairs.get(i).length() : stored.length(i);
        }
        return bytes;
    }
}
