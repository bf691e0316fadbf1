// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerLeaseResponse;
import org.kvorum.api.transport.PeerQuery;
import org.kvorum.api.transport.PeerService;
import org.kvorum.api.transport.PeerVersions;
import org.kvorum.api.transport.PromoteReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.RequestText;
import org.kvorum.server.admission.Admission;
import org.kvorum.server.admission.AuthFreshness;
import org.kvorum.server.cluster.ClusterVersions;
import org.kvorum.server.cluster.MemberQueries;
import org.kvorum.server.cluster.Promotion;
import org.kvorum.server.health.HealthTracker;
import org.kvorum.server.lease.LeaderLeases;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.state.StateMachine;

/** Responds to requests of other members. */
public record PeerRequests(
        MemberRuntime runtime,
        StateMachine state,
        StatusReporter reporter,
        Admission admission,
        ReadBarrier barrier,
        LeaderLeases leases,
        Promotion promotion,
        RecoveryRequests recoveries,
        MemberQueries questions,
        HealthTracker monitor)
        implements PeerService {
    @Override
    public List<MemberInfo> members() {
        return state.membership().members();
    }

    @Override
    public MemberStatus status() {
        return reporter.status();
    }

    @Override
    public PeerVersions versions() {
        return versions(state.membership());
    }

    /** Returns the versions of a member with this membership. */
    public static PeerVersions versions(Membership membership) {
        var cluster = membership.clusterVersion();
        return new PeerVersions(
                KvorumMember.ETCD_VERSION,
                cluster.isEmpty() ? "not_decided" : cluster,
                cluster.isEmpty() ? "unknown" : ClusterVersions.storageVersion(cluster));
    }

    @Override
    public CompletionStage<PeerLeaseResponse> renewLease(long leaseId) {
        runtime.failPoints().reach(FailPoint.BEFORE_SERVE_HTTP_LEASE_RENEW);
        return leases.renewHere(leaseId);
    }

    @Override
    public CompletionStage<List<Long>> renewLeases(List<Long> leaseIds) {
        runtime.failPoints().reach(FailPoint.BEFORE_SERVE_HTTP_LEASE_RENEW);
        return leases.renewAllHere(leaseIds);
    }

    @Override
    public CompletionStage<PeerLeaseResponse> leaseTimeToLive(long leaseId, boolean withKeys) {
        runtime.failPoints().reach(FailPoint.BEFORE_LOOKUP_WHEN_FORWARD_LEASE_TIME_TO_LIVE);
        return leases.timeToLiveHere(leaseId, withKeys);
    }

    @Override
    public CompletionStage<PromoteReply> promote(long memberId, String token) {
        var auth = state.auth();
        if (admission.freshness().get() == AuthFreshness.CURRENT && !auth.isEnabled()) {
            return promotion.promoteForPeer(memberId);
        }
        // This member may not have applied the login yet.
        return barrier.linearizable().thenCompose(read -> {
            var request = AdmissionRequest.withoutKeys(ApiMethod.MEMBER_PROMOTE, RequestText.member(memberId));
            return admission
                    .run(
                            request,
                            auth.identify(token, ""),
                            false,
                            caller -> promotion.promoteForPeer(memberId).toCompletableFuture())
                    .exceptionallyCompose(failure -> failure instanceof RequestException
                            ? CompletableFuture.completedFuture(new PromoteReply.Failed())
                            : CompletableFuture.failedFuture(failure));
        });
    }

    @Override
    public CompletionStage<KvHash> hashKv(long revision) {
        return runtime.offload(() -> state.store().hashKv(revision));
    }

    @Override
    public CompletionStage<MemberHealth> health(MemberHealth sender) {
        return monitor.exchange(sender);
    }

    @Override
    public CompletionStage<LogDigest> logDigest() {
        var status = status();
        return barrier.consensus().digest(status.clusterId(), status.memberId());
    }

    @Override
    public CompletionStage<Optional<RepairReport>> repairReport() {
        return recoveries.report();
    }

    @Override
    public CompletionStage<Void> sendDatabase(long to) {
        return recoveries.sendDatabase(to);
    }

    @Override
    public CompletionStage<Optional<Bytes>> respond(PeerQuery query) {
        return questions.respond(query);
    }

    @Override
    public Optional<String> fetchQuery(PeerQuery query) {
        return questions.fetchQuery(query);
    }

    @Override
    public CompletionStage<Boolean> downgradeEnabled() {
        return barrier.linearizable()
                .thenApply(read -> !state.membership().downgradeTarget().isEmpty());
    }
}
