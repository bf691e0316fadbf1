// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The leases of a cluster, accessed through one of its members. When a lease expires or is revoked, the keys attached
 * to it are deleted. TTLs are rounded up to whole seconds. Thread-safe.
 */
@ProviderType
public interface Leases {
    /** Grants a lease and renews it until it is closed. If the caller abandons the future, the lease is revoked. */
    CompletableFuture<HeldLease> hold(Duration ttl);

    /** Grants a lease that expires unless the caller renews it. */
    CompletableFuture<LeaseState> grant(Duration ttl);

    /**
     * Resets a lease to its full TTL, and completes with that time. Fails with {@code LEASE_NOT_FOUND} if the lease is
     * gone.
     */
    CompletableFuture<Duration> renew(long id);

    /** Revokes a lease and deletes its keys. Fails with {@code LEASE_NOT_FOUND} if the lease is gone. */
    CompletableFuture<Void> revoke(long id);

    /** Returns the state of a lease. Fails with {@code LEASE_NOT_FOUND} if the lease is gone. */
    CompletableFuture<LeaseState> state(long id, boolean keys);

    /** Completes with the ids of all leases. */
    CompletableFuture<List<Long>> all();
}
