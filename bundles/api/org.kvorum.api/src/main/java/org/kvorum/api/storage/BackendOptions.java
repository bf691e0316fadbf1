// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

import java.time.Duration;

/**
 * The batch settings of a backend.
 *
 * @param batchInterval the interval of commits
 * @param batchLimit the number of writes that triggers a commit immediately
 * @param checkpointBytes while fewer bytes are buffered, and only of keys and leases, their commit waits for
 *     {@link #CHECKPOINT_INTERVALS} intervals. The WAL makes them durable meanwhile
 */
public record BackendOptions(Duration batchInterval, int batchLimit, long checkpointBytes) {
    /** etcd's defaults: 100 ms, 10,000 writes. */
    public static final BackendOptions DEFAULT = new BackendOptions(Duration.ofMillis(100), 10_000);

    /** Two seconds with the default interval. */
    public static final int CHECKPOINT_INTERVALS = 20;

    /** Creates options for a commit in each interval. */
    public BackendOptions(Duration batchInterval, int batchLimit) {
        this(batchInterval, batchLimit, 0);
    }
}
