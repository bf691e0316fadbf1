// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import java.util.List;
import org.kvorum.api.kv.KvStore;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.Compare;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;

/** Classifies transactions. */
public final class Transactions {
    /** Loading this many bytes of values costs about as much as reading a key. */
    private static final int BYTES_PER_KEY = 4096;

    private static final int SORT_BY_VALUE = 4;

    private Transactions() {}

    /** Returns whether every operation may be served from the local state; also true if there is none. */
    public static boolean isSerializable(TxnRequest txn) {
        return areSerializable(txn.success()) && areSerializable(txn.failure());
    }

    /** Estimates the work of a read, in keys. Values do not count if they are read only while they are sent. */
    public static long estimateKeys(KvStore store, RangeRequest range) {
        // The lease of a key is in its record, with the value.
        boolean records = !range.countOnly() && (range.sortTarget() == SORT_BY_VALUE || range.keysOnly());
        return store.estimateKeys(range) + (records ? valuesAsKeys(store, range.range()) : 0);
    }

    /** Estimates the work of a read-only transaction, in keys. */
    public static long estimateKeys(KvStore store, TxnRequest txn) {
        long compared = 0;
        for (var guard : txn.compare()) {
            compared +=
                    guard.rangeEnd().isEmpty() ? 1 : store.estimateKeys(RangeRequest.of(guard.key(), guard.rangeEnd()));
            boolean records = guard.target() == Compare.VALUE || guard.target() == Compare.LEASE;
            compared += records ? valuesAsKeys(store, guard.range()) : 0;
        }
        return compared + Math.max(estimateKeys(store, txn.success()), estimateKeys(store, txn.failure()));
    }

    private static long estimateKeys(KvStore store, List<RequestOp> branch) {
        long sum = 0;
        for (var op : branch) {
            if (op instanceof RequestOp.Range range) {
                sum += estimateKeys(store, range.request());
            }
        }
        return sum;
    }

    private static long valuesAsKeys(KvStore store, KeyRange keys) {
        return store.usage(keys).bytes() / BYTES_PER_KEY;
    }

    private static boolean areSerializable(List<RequestOp> branch) {
        return branch.stream()
                .allMatch(op ->
                        op instanceof RequestOp.Range range && range.request().serializable());
    }
}
