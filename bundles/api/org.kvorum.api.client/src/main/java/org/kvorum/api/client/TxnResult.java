// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.util.List;

/**
 * The result of a transaction.
 *
 * @param revision the revision that it created; the current one if nothing changed
 * @param succeeded whether all conditions held
 * @param results the results of the branch that ran, in order
 */
public record TxnResult(long revision, boolean succeeded, List<OpResult> results) implements OpResult {
    public TxnResult {
        results = List.copyOf(results);
    }

    /** Returns the entries found by the read at this index of the branch. */
    public List<KvEntry> entries(int index) {
        return ((GetResult) results.get(index)).entries();
    }
}
