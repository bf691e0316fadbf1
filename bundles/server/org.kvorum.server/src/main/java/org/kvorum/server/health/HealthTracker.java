// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.health;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberHealth.Link;
import org.kvorum.api.member.MemberHealth.Quality;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairStatus;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftStatus;
import org.kvorum.server.log.ConsensusLoop;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.runtime.WriteLatency;

/**
 * Probes the peers, and keeps this member's {@link ClusterHealth} current. A probe and its response carry the reports
 * of the two members. Runs on the Raft loop, so a member whose consensus is stalled does not respond. Thread-safe.
 */
public final class HealthTracker {
    private static final long TICK_MILLIS_MIN = 100;

    private final MemberRuntime runtime;
    private final Source source;
    private final LeaderPlacement placement;
    private final EventLoop loop;
    private final Duration tick;
    private final Duration probeTimeout;
    private final ProgressMeter meter = new ProgressMeter();
    private final Map<Long, Peer> peers = new TreeMap<>();
    private volatile ClusterHealth view = new ClusterHealth(List.of(), Map.of());
    private volatile long dueNanos;
    private long busyUntilNanos;
    private long ticks;

    /** The member that is measured. */
    public record Source(
            long memberId,
            long clusterId,
            Membership membership,
            ConsensusLoop consensus,
            LongSupplier appliedIndex,
            LongSupplier priority,
            Supplier<WriteLatency> latency,
            Supplier<PeerClient> client,
            LongPredicate connected,
            Supplier<Optional<RepairStatus>> repairs) {}

    private final class Peer {
        final LinkProbes probes = new LinkProbes(tick.toNanos());

        @Nullable
        MemberHealth report;

        /** Selects the peer URL. */
        int url;

        private long match;
        private long stuckTicks;

        /** Counts a tick. Only the leader sees that a member without reports accepts no entries. */
        MemberHealth checked(MemberHealth last, RaftStatus raft) {
            var seen = raft.peers().get(last.memberId());
            stuckTicks = seen != null && seen.match() == match && match < raft.lastIndex() ? stuckTicks + 1 : 0;
            match = seen == null ? 0 : seen.match();
            return last.isMeasured() || stuckTicks < 2 * LinkProbes.TICKS_PER_TIMEOUT
                    ? last
                    : MemberHealth.unmeasured(last.memberId(), last.clusterId(), MemberStatus.CANNOT_LEAD);
        }
    }

    public HealthTracker(MemberRuntime runtime, Source source, LeaderPlacement placement) {
        this.runtime = runtime;
        this.source = source;
        this.placement = placement;
        this.loop = runtime.loops().raft();
        this.tick = Duration.ofMillis(Math.max(
                TICK_MILLIS_MIN, runtime.options().electionTimeout().toMillis() / LinkProbes.TICKS_PER_TIMEOUT));
        this.probeTimeout = Duration.ofMillis(2 * timeoutMillis());
        this.busyUntilNanos = runtime.ticker().nanos();
    }

    public void start() {
        placement.start();
        HealthMetrics.register(runtime.metrics(), source.memberId(), this::view);
        schedule();
    }

    /** Looks at a Raft message that has arrived. */
    public void received(Message message) {
        meter.received(message);
    }

    /** See {@link org.kvorum.api.member.MemberDiagnostics#health}. */
    public ClusterHealth view() {
        return runtime.ticker().nanos() - dueNanos < probeTimeout.toNanos()
                ? view
                : new ClusterHealth(view.members(), Map.of());
    }

    /** Returns the response to a probe. */
    public CompletionStage<MemberHealth> exchange(MemberHealth sender) {
        return CompletableFuture.supplyAsync(
                () -> {
                    var peer = peers.get(sender.memberId());
                    if (peer != null && sender.clusterId() == source.clusterId()) {
                        peer.report = sender;
                        peer.probes.heard();
                    }
                    return own(source.consensus().statusOnLoop());
                },
                loop);
    }

    private long timeoutMillis() {
        return LinkProbes.TICKS_PER_TIMEOUT * tick.toMillis();
    }

    private void schedule() {
        dueNanos = runtime.ticker().nanos() + tick.toNanos();
        loop.schedule(tick, this::tick);
    }

    /** Returns whether a tick is late now, or was a short time ago. */
    private boolean isBusy() {
        long now = runtime.ticker().nanos();
        if (tick.toNanos() / 2 <= now - dueNanos) {
            busyUntilNanos = now + 3 * tick.toNanos();
        }
        return now - busyUntilNanos < 0;
    }

    private void tick() {
        if (runtime.lifecycle().isClosed()) {
            return;
        }
        var _ = isBusy();
        schedule();
        var members = source.membership().members();
        var raft = source.consensus().statusOnLoop();
        boolean alert = probe(members, raft);
        var reports = new HashMap<Long, MemberHealth>();
        long commit = raft.hardState().commit();
        for (var peer : peers.values()) {
            if (peer.report != null && peer.probes.isCurrent()) {
                reports.put(peer.report.memberId(), peer.checked(peer.report, raft));
                commit = Math.max(commit, peer.report.progress().commitIndex());
            }
            alert |= peer.probes.link().quality() != Quality.GOOD;
        }
        meter.tick(tick.toMillis(), raft, commit, source.appliedIndex().getAsLong());
        if (ticks++ % LinkProbes.INTERVAL_TICKS == 0 || alert) {
            var own = own(raft);
            reports.put(own.memberId(), own);
            var before = view;
            view = new ClusterHealth(members, reports);
            HealthMetrics.publish(runtime.metrics(), own, before, view);
            placement.round(view, own, raft, ticks * tick.toMillis());
        }
    }

    /**
     * Sends the probes that are due. Returns whether a link is suspected of loss. Then all are probed more often, so
     * that they can be compared.
     */
    private boolean probe(List<MemberInfo> members, RaftStatus raft) {
        boolean alert = false;
        for (var report : view.reports().values()) {
            for (var link : report.links().values()) {
                alert |= link.quality() == Quality.UNSTABLE || link.quality() == Quality.LOSSY;
            }
        }
        var ids = new HashSet<Long>();
        for (var member : members) {
            if (member.id() != source.memberId() && !member.peerUrls().isEmpty()) {
                ids.add(member.id());
                var peer = peers.computeIfAbsent(member.id(), id -> new Peer());
                peer.probes.tick(alert).forEach(probe -> send(member, peer, probe, own(raft)));
            }
        }
        peers.keySet().retainAll(ids);
        return alert;
    }

    private void send(MemberInfo member, Peer peer, LinkProbes.Probe probe, MemberHealth own) {
        long sentNanos = runtime.ticker().nanos();
        int url = peer.url % member.peerUrls().size();
        var _ = source.client()
                .get()
                .probe(member.peerUrls().get(url), own, probe.paddingBytes(), probeTimeout)
                .whenComplete((response, failure) -> loop.execute(() -> {
                    // A proxy without its member responds like etcd, so only a Raft connection shows that one runs.
                    var report = failure != null
                                    || (response.isEmpty()
                                            && !source.connected().test(member.id()))
                            ? null
                            : response.orElseGet(() -> MemberHealth.unmeasured(
                                    member.id(), source.clusterId(), MemberStatus.DEFAULT_PRIORITY));
                    if (report == null
                            || report.memberId() != member.id()
                            || report.clusterId() != source.clusterId()) {
                        peer.url = peer.probes.isDown() ? url + 1 : peer.url;
                        peer.probes.failed(probe);
                    } else {
                        peer.report = report;
                        boolean timed = report.isMeasured() && !report.busy() && !isBusy();
                        peer.probes.responded(probe, runtime.ticker().nanos() - sentNanos, timed);
                    }
                }));
    }

    private MemberHealth own(RaftStatus raft) {
        var links = new HashMap<Long, Link>();
        peers.forEach((id, peer) -> {
            // An etcd member does not probe, so only the transport knows whether Raft still reaches it.
            var link = peer.probes.link();
            boolean doubtful = link.quality() == Quality.DOWN
                    && (peer.report == null || !peer.report.isMeasured())
                    && source.connected().test(id);
            links.put(id, doubtful ? Link.UNKNOWN : link);
        });
        var writes = source.latency().get();
        return new MemberHealth(
                source.memberId(),
                source.clusterId(),
                raft.hardState().term(),
                raft.softState().leader(),
                source.priority().getAsLong(),
                placement.isDeferring(),
                isBusy(),
                meter.elections(),
                placement.transfers(),
                new MemberHealth.Progress(
                        raft.lastIndex(),
                        raft.hardState().commit(),
                        meter.lagMillis(),
                        meter.commitWaitMillis(),
                        writes.delay().toMillis(),
                        writes.slowFor().toMillis(),
                        timeoutMillis()),
                links,
                // The text of a fault could make a small probe larger than a packet.
                source.repairs()
                        .get()
                        .map(status -> status.reports().get(source.memberId()))
                        .filter(report -> report.state() == RepairReport.State.HEALTHY));
    }
}
