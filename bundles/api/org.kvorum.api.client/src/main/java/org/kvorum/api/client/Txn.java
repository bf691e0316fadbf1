// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.util.List;
import java.util.stream.Stream;

/**
 * A transaction: runs one of two branches atomically, as one revision.
 *
 * @param conditions the conditions that select the branch
 * @param success the operations to run if all conditions hold
 * @param failure the operations to run otherwise
 */
public record Txn(List<TxnCondition> conditions, List<Op> success, List<Op> failure) implements Op {
    public Txn {
        conditions = List.copyOf(conditions);
        success = List.copyOf(success);
        failure = List.copyOf(failure);
    }

    /** Returns a transaction with these conditions and no operations yet. Without conditions it always succeeds. */
    public static Txn when(TxnCondition... conditions) {
        return new Txn(List.of(conditions), List.of(), List.of());
    }

    /** Returns this transaction with further operations to run if all conditions hold. */
    public Txn then(Op... ops) {
        return new Txn(conditions, append(success, ops), failure);
    }

    /** Returns this transaction with further operations to run if a condition does not hold. */
    public Txn otherwise(Op... ops) {
        return new Txn(conditions, success, append(failure, ops));
    }

    private static List<Op> append(List<Op> branch, Op... ops) {
        return Stream.concat(branch.stream(), Stream.of(ops)).toList();
    }
}
