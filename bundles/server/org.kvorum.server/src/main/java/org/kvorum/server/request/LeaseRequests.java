// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.MemberLeases;
import org.kvorum.command.KeyAccess;
import org.kvorum.command.RequestText;
import org.kvorum.server.auth.PermissionChecker;
import org.kvorum.server.lease.LeaderLeases;
import org.kvorum.server.runtime.FairExecutor;

/** The requests for leases. */
public record LeaseRequests(
        Dispatcher dispatcher,
        LeaderLeases leaderLeases,
        Lessor lessor,
        PermissionChecker permissions,
        FairExecutor largeReads)
        implements MemberLeases {
    @Override
    public CompletableFuture<Long> renewLease(long id, Caller caller) {
        var request = new AdmissionRequest(
                ApiMethod.LEASE_KEEP_ALIVE, KeyAccess.ofLease(KeyAccess.Kind.KEEP, id), () -> RequestText.lease(id));
        return dispatcher.admit(request, caller, () -> dispatcher.unlessStopped(() -> leaderLeases.renew(id)));
    }

    @Override
    public CompletableFuture<Lessor.LeaseInfo> leaseTimeToLive(long id, boolean keys, Caller caller) {
        var request = new AdmissionRequest(
                ApiMethod.LEASE_TIME_TO_LIVE,
                keys ? KeyAccess.ofLease(KeyAccess.Kind.READ, id) : List.of(),
                () -> RequestText.lease(id));
        return dispatcher.admit(request, caller, () -> dispatcher.unlessStopped(() -> lookUp(id, keys, caller)));
    }

    @Override
    public CompletableFuture<List<Long>> leaseIds(Caller caller) {
        return dispatcher.admit(
                ApiMethod.LEASE_LEASES,
                "",
                caller,
                () -> dispatcher.unlessStopped(() -> CompletableFuture.supplyAsync(
                        () -> readableIds(permissions.renewed(caller)),
                        task -> largeReads.execute(caller.username(), task))));
    }

    /** Checks the permissions again: the leader may know keys that the admission has not seen. */
    private CompletableFuture<Lessor.LeaseInfo> lookUp(long id, boolean keys, Caller caller) {
        return leaderLeases.timeToLive(id, keys).thenApply(lease -> {
            Reads.require(permissions.checkReads(lease.keys(), caller));
            return lease;
        });
    }

    private List<Long> readableIds(Caller caller) {
        var ids = lessor.leases();
        if (permissions.auth().checkRoot(caller) != null) {
            ids.forEach(id -> Reads.require(permissions.check(KeyAccess.ofLease(KeyAccess.Kind.READ, id), caller)));
        }
        return ids;
    }
}
