// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.keys;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.text.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds the remaining times of leases to a response. Only the leader counts them. Not thread-safe. */
final class LeaseTimes {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseTimes.class);

    private final KvorumMember member;
    private final Json whole;
    private final List<CompletableFuture<?>> queries = new ArrayList<>();

    LeaseTimes(KvorumMember member, Json whole) {
        this.member = member;
        this.whole = whole;
    }

    /**
     * Gives an object the {@code ttl} of a lease, and requests {@code remaining}, both in seconds. Do not use the
     * object again before {@link #respond}.
     */
    void addTo(Json shown, Lessor.LeaseInfo lease) {
        shown.put("ttl", lease.grantedTtlSeconds());
        if (member.leader() == 0) {
            return;
        }
        // The request was admitted as a whole, and must not count once more for each lease.
        var query = member.leases().leaseTimeToLive(lease.id(), false, Caller.process());
        queries.add(query.handle((response, failure) -> {
            if (failure != null) {
                LOG.atDebug().setCause(failure).log("the leader did not return the remaining TTL of a lease");
            } else {
                // The leader may know already that it has ended.
                shown.put("remaining", Math.max(0, response.remainingSeconds()));
            }
            return shown;
        }));
    }

    /** Completes with the response when the leader has returned all times, or has failed to. */
    CompletableFuture<Json> respond() {
        return CompletableFuture.allOf(queries.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> whole);
    }
}
