// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import java.time.Duration;
import org.kvorum.api.storage.Hints;

/**
 * How a store compacts, and how much memory it may take.
 *
 * @param compactionBatchLimit how many revisions one slice of a compaction checks
 * @param compactionSleepInterval the pause between slices; it is longer under a high write load
 * @param indexBytesMax the maximum size of the index while it is read from the backend; the store refuses to open
 *     before the heap is full
 * @param cacheBytesMax the maximum size of the pairs that stay in memory after they were read or written
 * @param historyBytesMax the memory for one part of the history, and for the events of a deletion; only a single change
 *     may exceed it
 * @param txnResponseBytesMax the memory for the results of a transaction, above which it gets no further ones
 * @param hints where the store keeps a copy of its index, so that it need not read all values when it is opened
 */
public record KvOptions(
        int compactionBatchLimit,
        Duration compactionSleepInterval,
        long indexBytesMax,
        long cacheBytesMax,
        long historyBytesMax,
        long txnResponseBytesMax,
        Hints hints) {
    /** etcd's defaults: 1,000 revisions, 10 ms, and no limit for the index. The other sizes fit a large heap. */
    public static final KvOptions DEFAULT =
            new KvOptions(1000, Duration.ofMillis(10), Long.MAX_VALUE, 40L << 20, 16L << 20, 16L << 20, Hints.NONE);
}
