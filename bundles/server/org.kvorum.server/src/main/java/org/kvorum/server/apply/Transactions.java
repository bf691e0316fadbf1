// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import java.util.List;
import org.kvorum.api.kv.KvStore;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;

/** Classifies transactions. */
public final class Transactions {
    private Transactions() {}

    /** Returns whether every operation of both branches is a range; a nested transaction makes it a write. */
    public static boolean isReadOnly(TxnRequest txn) {
        return areRanges(txn.success()) && areRanges(txn.failure());
    }

    /** Returns whether every operation may be served from the local state; also true if there is none. */
    public static boolean isSerializable(TxnRequest txn) {
        return areSerializable(txn.success()) && areSerializable(txn.failure());
    }

    /** Estimates how many keys a read-only transaction reads. */
    public static long estimateKeys(KvStore store, TxnRequest txn) {
        long compared = 0;
        for (var guard : txn.compare()) {
            compared +=
                    guard.rangeEnd().isEmpty() ? 1 : store.estimateKeys(RangeRequest.of(guard.key(), guard.rangeEnd()));
        }
        return compared + Math.max(estimateKeys(store, txn.success()), estimateKeys(store, txn.failure()));
    }

    private static long estimateKeys(KvStore store, List<RequestOp> branch) {
        long sum = 0;
        for (var op : branch) {
            if (op instanceof RequestOp.Range range) {
                sum += store.estimateKeys(range.request());
            }
        }
        return sum;
    }

    private static boolean areRanges(List<RequestOp> branch) {
        for (var op : branch) {
            if (!(op instanceof RequestOp.Range)) {
                return false;
            }
        }
        return true;
    }

    private static boolean areSerializable(List<RequestOp> branch) {
        return branch.stream()
                .allMatch(op ->
                        op instanceof RequestOp.Range range && range.request().serializable());
    }
}
