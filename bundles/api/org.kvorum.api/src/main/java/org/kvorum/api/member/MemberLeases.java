// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.lease.LeaseView;
import org.kvorum.api.lease.Lessor;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The leases of a member. Grants and revocations are {@linkplain KvorumMember#propose proposed}.
 *
 * <p>The rules of {@link KvorumMember} for threads, failures and the admission apply.
 */
@ProviderType
public interface MemberLeases {
    /** Renews a lease; completes with the new TTL in seconds, 0 if there is no such lease. */
    CompletableFuture<Long> renewLease(long id, Caller caller);

    /** Returns the lease as the leader sees it; its TTL is -1 if there is no such lease. */
    CompletableFuture<Lessor.LeaseInfo> leaseTimeToLive(long id, boolean keys, Caller caller);

    /** Returns the ids of all leases, if the caller may read all their keys. */
    CompletableFuture<List<Long>> leaseIds(Caller caller);

    /** Returns the leases. Checks no permissions: use it for a client only in an action that was admitted. */
    LeaseView lessor();
}
