// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.extension.MemberExtension;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.server.cluster.Peers;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.state.SnapshotSender;

/**
 * Responds to the requests of other members about a recovery. Thread-safe.
 *
 * @param recovery the extension that recovers this member
 */
public record RecoveryRequests(
        Optional<MemberExtension> recovery,
        MemberRuntime runtime,
        long memberId,
        Membership membership,
        Peers peers,
        ReadBarrier barrier,
        SnapshotSender sender) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    public CompletionStage<Optional<RepairReport>> report() {
        return recovery.isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : recovery.get().report().thenApply(Optional::of);
    }

    /**
     * Sends the database to a member, if that member itself reports that it is being repaired. So an unauthenticated
     * client cannot cause a transfer. The database has all that was committed before the call.
     */
    public CompletionStage<Void> sendDatabase(long to) {
        var urls = membership.member(to).map(MemberInfo::peerUrls).orElse(List.of());
        return peers.client()
                .inspect(urls, TIMEOUT)
                .thenCompose(peer -> {
                    if (peer.report()
                            .filter(told -> told.state() == RepairReport.State.REPAIRING && told.memberId() == 0)
                            .isEmpty()) {
                        throw new IllegalStateException("member " + Long.toHexString(to) + " does not need a snapshot");
                    }
                    if (recovery.isEmpty() || runtime.watchdog().isCorrupt()) {
                        throw new IllegalStateException("this member cannot be the source of a repair");
                    }
                    return barrier.linearizable();
                })
                .thenCompose(read -> sender.sendOnRequest(
                        to, memberId, barrier.consensus().view().term()));
    }
}
