// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.Method;
import org.kvorum.api.member.Request;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.transport.LeaseReply;
import org.kvorum.api.transport.PeerService;
import org.kvorum.api.transport.PeerVersions;
import org.kvorum.api.transport.PromoteReply;
import org.kvorum.command.RequestText;
import org.kvorum.server.cluster.ClusterVersions;

/** Answers requests of other members. */
final class PeerAnswers implements PeerService {
    private final MemberAssembly member;

    PeerAnswers(MemberAssembly member) {
        this.member = member;
    }

    @Override
    public List<MemberInfo> members() {
        return member.state.membership().members();
    }

    @Override
    public MemberStatus status() {
        return member.status();
    }

    @Override
    public PeerVersions versions() {
        var cluster = member.state.membership().clusterVersion();
        return new PeerVersions(
                Member.ETCD_VERSION,
                cluster.isEmpty() ? "not_decided" : cluster,
                cluster.isEmpty() ? "unknown" : ClusterVersions.storageVersion(cluster));
    }

    @Override
    public CompletionStage<LeaseReply> renewLease(long leaseId) {
        FailPoint.BEFORE_SERVE_HTTP_LEASE_RENEW.reach();
        return member.leaseKeeping.renewHere(leaseId);
    }

    @Override
    public CompletionStage<LeaseReply> leaseTimeToLive(long leaseId, boolean withKeys) {
        FailPoint.BEFORE_LOOKUP_WHEN_FORWARD_LEASE_TIME_TO_LIVE.reach();
        return member.leaseKeeping.timeToLiveHere(leaseId, withKeys);
    }

    @Override
    public CompletionStage<PromoteReply> promote(long memberId, String token) {
        var auth = member.state.auth();
        if (!auth.isEnabled()) {
            return member.promotion.promoteForPeer(memberId);
        }
        // This member may not have applied the login yet.
        return member.reads.linearizable().thenCompose(read -> {
            var request = Request.withoutKeys(Method.MEMBER_PROMOTE, RequestText.member(memberId));
            return member.admission
                    .run(request, auth.identify(token, ""), false, caller -> member.promotion
                            .promoteForPeer(memberId)
                            .toCompletableFuture())
                    .exceptionallyCompose(failure -> failure instanceof RequestException
                            ? CompletableFuture.completedFuture(new PromoteReply.Failed())
                            : CompletableFuture.failedFuture(failure));
        });
    }

    @Override
    public CompletionStage<KvHash> hashKv(long revision) {
        return member.offload(() -> member.state.store().hashKv(revision));
    }

    @Override
    public CompletionStage<Boolean> downgradeEnabled() {
        return member.reads
                .linearizable()
                .thenApply(read -> !member.state.membership().downgradeTarget().isEmpty());
    }
}
