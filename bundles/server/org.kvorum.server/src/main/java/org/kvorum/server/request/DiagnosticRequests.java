// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.EventLog;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.MemberDiagnostics;
import org.kvorum.api.member.SpaceStatus;
import org.kvorum.api.member.Usage;
import org.kvorum.api.policy.RequestPolicy;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Tracer;
import org.kvorum.raft.Entry;
import org.kvorum.raft.RaftStatus;
import org.kvorum.server.cluster.Peers;
import org.kvorum.server.health.HealthTracker;
import org.kvorum.server.log.ConsensusLoop;
import org.kvorum.server.runtime.Extensions;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.space.SpaceMonitor;

/** The requests for the inner state of the member. */
public record DiagnosticRequests(
        Dispatcher dispatcher,
        MemberRuntime runtime,
        StatusReporter reporter,
        Membership membership,
        Peers peers,
        ConsensusLoop consensus,
        RequestPolicy policy,
        SpaceMonitor spaceWatch,
        EventLog eventLog,
        HealthTracker monitor,
        Extensions extensions)
        implements MemberDiagnostics {
    /** How long another member may take to report its state. */
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    @Override
    public boolean isConnected(long id) {
        return peers.activeSinceNanos(id).isPresent();
    }

    @Override
    public ClusterHealth health() {
        return monitor.view();
    }

    @Override
    public Metrics metrics() {
        return runtime.metrics();
    }

    @Override
    public @Nullable Tracer tracer() {
        return runtime.tracer().get();
    }

    @Override
    public CompletableFuture<Map<Long, Inspection>> statuses() {
        var statuses = new ConcurrentHashMap<Long, Inspection>();
        var responses = membership.members().stream()
                .filter(member -> member.id() != reporter.memberId())
                .map(member -> peers.client()
                        .inspect(member.peerUrls(), STATUS_TIMEOUT)
                        // a member that fails to respond is left out
                        .handle((peer, failure) -> failure == null ? statuses.put(member.id(), peer) : null)
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(responses).thenApply(all -> {
            statuses.put(reporter.memberId(), Inspection.forPeers(Optional.of(reporter.status()), Optional.empty()));
            return Map.copyOf(statuses);
        });
    }

    @Override
    public <T> Optional<T> extensionStatus(Class<T> type) {
        return extensions.first(each -> each.status(type));
    }

    @Override
    public List<Usage> usage() {
        return policy.usage();
    }

    @Override
    public SpaceStatus space() {
        return spaceWatch.status();
    }

    @Override
    public CompletableFuture<RaftStatus> raft() {
        return runtime.lifecycle().track(consensus.status());
    }

    @Override
    public CompletableFuture<List<Entry>> raftLog(long fromIndex, int countMax, Caller caller) {
        var request = new AdmissionRequest(
                ApiMethod.RAFT_LOG, Dispatcher.ALL_KEYS, () -> "index:" + fromIndex + " count:" + countMax);
        return dispatcher.admit(request, caller, () -> consensus.entries(fromIndex, countMax));
    }
}
