// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

import java.time.Duration;

/**
 * The batch settings of a backend.
 *
 * @param batchInterval the maximum time that a write waits for its commit
 * @param batchLimit the number of writes that triggers a commit immediately
 */
public record BackendOptions(Duration batchInterval, int batchLimit) {
    /** etcd's defaults: 100 ms, 10,000 writes. */
    public static final BackendOptions DEFAULT = new BackendOptions(Duration.ofMillis(100), 10_000);
}
