// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.member.MemberLeases;
import org.kvorum.api.member.Method;
import org.kvorum.api.member.Request;
import org.kvorum.command.RequestText;
import org.kvorum.command.Touch;
import org.kvorum.server.auth.Permissions;
import org.kvorum.server.lease.LeaderLeases;

/** The requests for leases. */
public record LeaseRequests(Dispatcher dispatcher, LeaderLeases leaderLeases, Lessor lessor, Permissions permissions)
        implements MemberLeases {
    @Override
    public CompletableFuture<Long> renewLease(long id, Caller caller) {
        var request =
                new Request(Method.LEASE_KEEP_ALIVE, Touch.ofLease(Touch.Kind.KEEP, id), () -> RequestText.lease(id));
        return dispatcher.admit(request, caller, () -> dispatcher.unlessStopped(() -> leaderLeases.renew(id)));
    }

    @Override
    public CompletableFuture<Lessor.LeaseInfo> leaseTimeToLive(long id, boolean keys, Caller caller) {
        var request = new Request(
                Method.LEASE_TIME_TO_LIVE,
                keys ? Touch.ofLease(Touch.Kind.READ, id) : List.of(),
                () -> RequestText.lease(id));
        return dispatcher.admit(request, caller, () -> dispatcher.unlessStopped(() -> lookUp(id, keys, caller)));
    }

    @Override
    public CompletableFuture<List<Long>> leaseIds(Caller caller) {
        return dispatcher.admit(
                Method.LEASE_LEASES, "", caller, () -> dispatcher.unlessStopped(() -> readableIds(caller)));
    }

    /** Checks the permissions again: the leader may know keys that the admission has not seen. */
    private CompletableFuture<Lessor.LeaseInfo> lookUp(long id, boolean keys, Caller caller) {
        return leaderLeases.timeToLive(id, keys).thenApply(lease -> {
            Reads.require(permissions.checkReads(lease.keys(), caller));
            return lease;
        });
    }

    private CompletableFuture<List<Long>> readableIds(Caller caller) {
        var ids = lessor.leases();
        if (permissions.auth().checkRoot(caller) != null) {
            var touches = ids.stream().flatMap(id -> Touch.ofLease(Touch.Kind.READ, id).stream());
            Reads.require(permissions.check(touches.toList(), caller));
        }
        return CompletableFuture.completedFuture(ids);
    }
}
