// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.ClusterMemberAttrSet;
import org.kvorum.server.admission.AuthFreshness;
import org.kvorum.server.cluster.ClusterVersions;
import org.kvorum.server.cluster.CorruptionChecks;
import org.kvorum.server.cluster.Downgrades;
import org.kvorum.server.cluster.Joining;
import org.kvorum.server.cluster.MemberVersions;
import org.kvorum.server.cluster.Promotion;
import org.kvorum.server.cluster.QuorumGuard;
import org.kvorum.server.cluster.Reconfiguration;
import org.kvorum.server.log.LeaderTransfer;
import org.kvorum.server.log.StepDown;
import org.kvorum.server.request.Proposer;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.settings.ReleaseVersion;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.MemberData;
import org.kvorum.server.start.MemberParts;
import org.kvorum.settings.FeatureGate;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and starts the objects by which a member joins its cluster, changes it, and compares itself with it. */
final class ClusterAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterAssembly.class);

    private final MemberRuntime runtime;
    private final BooleanSupplier isLeader;
    private final MemberVersions memberVersions;

    final Reconfiguration reconfiguration;
    final Promotion promotion;
    final LeaderTransfer leaderTransfer;
    final StepDown stepDown;
    final ClusterVersions versions;
    final Downgrades downgrades;
    final CorruptionChecks corruptionChecks;
    final Joining joining;
    final Supplier<AuthFreshness> authFreshness;

    ClusterAssembly(
            MemberRuntime runtime,
            MemberParts parts,
            MemberData data,
            KvStore store,
            RaftAssembly raft,
            Proposer proposer) {
        var options = runtime.options();
        var loop = runtime.loops().raft();
        var ticker = runtime.ticker();
        long id = data.memberId();
        var membership = data.membership();
        var consensus = raft.consensus;
        var peers = raft.peers;
        LongSupplier leader = raft.leadership::leader;
        this.runtime = runtime;
        isLeader = () -> consensus.view().leader() == id;

        var guard = new QuorumGuard(
                options.get(Setting.STRICT_RECONFIG_CHECK), id, membership, peers::activeSinceNanos, ticker);
        reconfiguration = new Reconfiguration(
                membership,
                parts.memberships(),
                guard,
                consensus::proposeConfChange,
                raft.proposals,
                raft.ids,
                loop,
                runtime.environment().clock(),
                runtime.failPoints());
        var view = new Promotion.RaftView(
                id, leader, consensus::status, () -> consensus.view().commit(), raft.applied::get);
        promotion = new Promotion(
                view,
                reconfiguration,
                membership,
                peers::client,
                loop,
                ticker,
                options.requestTimeout(),
                runtime.metrics());
        leaderTransfer = new LeaderTransfer(
                id,
                leader,
                membership,
                consensus::transferLeadership,
                loop,
                ticker,
                options.electionTimeout(),
                options.requestTimeout());
        stepDown = new StepDown(
                consensus,
                () -> 0 < peers.connectedVoters(),
                loop,
                ticker,
                options.electionTimeout(),
                options.requestTimeout());

        memberVersions = new MemberVersions(id, membership, peers::client, maxClusterVersion(options, data));
        versions = new ClusterVersions(loop, membership, isLeader, memberVersions, proposer::propose);
        downgrades = new Downgrades(membership, raft.barrier::linearizable, proposer::propose);
        var own = new CorruptionChecks.LocalMember(
                id,
                data.clusterId(),
                revision -> runtime.offload(() -> store.hashKv(revision)),
                store::compactionHashes,
                raft.barrier::linearizable,
                isLeader,
                runtime.lifecycle()::isClosed);
        corruptionChecks = new CorruptionChecks(
                LoggerFactory.getLogger(CorruptionChecks.class),
                own,
                membership,
                peers::client,
                member -> proposer.raiseAlarm(member, AlarmRequest.CORRUPT));
        Supplier<CompletableFuture<ApplyResult>> publication = () -> {
            runtime.failPoints().reach(FailPoint.BEFORE_PUBLISHING);
            return proposer.propose(
                    new ClusterMemberAttrSet(id, options.name(), options.get(Setting.ADVERTISE_CLIENT_URLS)));
        };
        joining =
                new Joining(id, options, membership, leader, peers, consensus::campaignSoon, publication, loop, ticker);
        long committedAtStart = data.log().savedHardState().commit();
        authFreshness = () -> {
            if (joining.hasJoined()) {
                return AuthFreshness.CURRENT;
            }
            // A member has client URLs from its first publication on.
            boolean restarted = committedAtStart <= raft.applied.get()
                    && membership.member(id).stream()
                            .anyMatch(self -> !self.clientUrls().isEmpty());
            return restarted ? AuthFreshness.STALE : AuthFreshness.UNKNOWN;
        };
    }

    /**
     * Starts the regular tasks. Completes when the member has joined its cluster, or has tried that for five seconds.
     */
    CompletableFuture<Void> start(boolean compareHashes) {
        var options = runtime.options();
        var loop = runtime.loops().raft();
        BooleanSupplier closed = runtime.lifecycle()::isClosed;
        joining.advanceElection();
        versions.start();
        downgrades.endWhenReached(loop, options.get(Setting.DOWNGRADE_CHECK_TIME), isLeader, memberVersions, closed);
        // Self-repair compares the hashes itself, and needs no alarm that stops all writes.
        if (compareHashes) {
            corruptionChecks.compareRegularly(loop, options.get(Setting.CORRUPT_CHECK_TIME));
            if (options.enabled(FeatureGate.COMPACT_HASH_CHECK)) {
                corruptionChecks.compareCompactionsRegularly(loop, options.get(Setting.COMPACT_HASH_CHECK_TIME));
            }
        }
        if (options.get(Setting.AUTO_PROMOTE_LEARNERS)) {
            promotion.promoteAutomatically(closed);
        }
        return joining.publish();
    }

    /**
     * Returns the highest cluster version to set. In the data directory of an etcd, the version stays as it is unless a
     * higher one is configured. Otherwise that etcd could not open it again.
     */
    private static ReleaseVersion maxClusterVersion(ServerSettings options, MemberData data) {
        var highest = options.maxClusterVersion();
        if (!data.ofEtcd() || !options.get(Setting.MAX_CLUSTER_VERSION).isEmpty()) {
            return highest;
        }
        // A database without a version may be that of any etcd.
        var kept = ReleaseVersion.parse(data.membership().clusterVersion())
                .filter(version -> !version.equals(ReleaseVersion.LOWEST))
                .orElse(ReleaseVersion.SUPPORTED_LOWEST);
        if (kept.compareTo(highest) < 0) {
            LOG.atInfo()
                    .addKeyValue("cluster-version", kept.brief())
                    .log("keeping the cluster version of the etcd release that last used this data directory, so"
                            + " that a rollback remains possible; to raise the version, start all members with"
                            + " --max-cluster-version=" + highest.brief());
        }
        return kept;
    }
}
