// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

/**
 * The most that one user may use of a member, or that the keys of one prefix may. 0 means no limit.
 *
 * @param requestsPerSecond the number of requests in a second
 * @param bytesPerSecond the size of requests and responses in a second
 * @param largeReads the number of large reads at a time
 * @param watches the number of open watches; for users only
 * @param leases the number of leases granted by this member; for users only
 * @param keys the number of keys in the store; for prefixes only
 * @param storedBytes the size of these keys with their values; for prefixes only
 */
record Limit(
        long requestsPerSecond,
        long bytesPerSecond,
        long largeReads,
        long watches,
        long leases,
        long keys,
        long storedBytes) {
    static final Limit NONE = new Limit(0, 0, 0, 0, 0, 0, 0);

    boolean isPaced() {
        return requestsPerSecond > 0 || bytesPerSecond > 0;
    }

    boolean isStored() {
        return keys > 0 || storedBytes > 0;
    }
}
