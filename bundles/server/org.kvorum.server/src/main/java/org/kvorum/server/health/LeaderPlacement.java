// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.health;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.EventLog;
import org.kvorum.api.member.MaintenanceStatus.Defragmentation;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairStatus;
import org.kvorum.concurrent.Backoff;
import org.kvorum.raft.PeerStatus;
import org.kvorum.raft.RaftStatus;
import org.kvorum.server.health.PlacementPolicy.Reason;
import org.kvorum.server.health.PlacementPolicy.Transfer;
import org.kvorum.server.log.ConsensusLoop;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the transfers of the {@link PlacementPolicy}, with hysteresis. Raft makes every transfer safe; a wrong one
 * only delays writes. Raft loop.
 *
 * <p>The leader acts, with one exception: a follower with a higher priority requests the leadership. That works with an
 * etcd leader, and the backoff stays with a member that keeps crashing.
 */
public final class LeaderPlacement {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderPlacement.class);
    private static final Duration RECENT = Duration.ofMinutes(15);
    private static final Backoff BEFORE_REQUEST = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(5));
    private static final Duration DELAY_MAX = Duration.ofMinutes(1);
    private static final Duration LONG_AGO = Duration.ofHours(4);

    /** A slow member must not take the leadership back at once for its priority. */
    private static final Backoff COOLDOWN = new Backoff(Duration.ofSeconds(30), Duration.ofMinutes(32));

    /** A member that has had to leave so often in a day does not return for its priority. */
    private static final int FAILED_TERMS_MAX = 3;

    private final MemberRuntime runtime;
    private final ConsensusLoop consensus;
    private final EventLog events;
    private final Supplier<Optional<RepairStatus>> repairs;
    private volatile boolean started;

    /** Since when the policy has advised each transfer, without interruption, in this term. */
    private final Map<Transfer, Long> advised = new HashMap<>();

    private final TransferBudget budget = new TransferBudget();

    private long term;
    private int attempts;
    private long attemptMillis;
    private long cooldownUntilMillis;
    private long previousCommit;
    private boolean deferring;

    public LeaderPlacement(
            MemberRuntime runtime, ConsensusLoop consensus, EventLog events, Supplier<Optional<RepairStatus>> repairs) {
        this.runtime = runtime;
        this.consensus = consensus;
        this.events = events;
        this.repairs = repairs;
    }

    /** The backoff for a priority must survive restarts, so the event log is read first. Any thread. */
    void start() {
        started = runtime.options().get(Setting.LEADER_PRIORITY) == MemberStatus.DEFAULT_PRIORITY;
        if (!started) {
            syncEvents();
        }
    }

    private void syncEvents() {
        var _ = runtime.offload(() -> {
            events.sync();
            started = true;
            return true;
        });
    }

    /** See {@link MemberHealth#deferring}. */
    boolean isDeferring() {
        return deferring;
    }

    /** See {@link MemberHealth#transfers}. */
    long transfers() {
        return budget.spentHere();
    }

    /** Acts on a new view. The time does not include pauses of this member. */
    void round(ClusterHealth view, MemberHealth own, RaftStatus raft, long millis) {
        deferring = millis < cooldownUntilMillis
                || FAILED_TERMS_MAX <= budget.spentHere()
                || repairs.get().map(all -> all.reports().get(own.memberId())).stream()
                        .anyMatch(report -> report.state() != RepairReport.State.HEALTHY
                                || report.maintenance().defragmentation() == Defragmentation.ACTIVE);
        budget.observe(view, own, raft, millis);
        var leader = view.reports().get(own.leader());
        boolean leads = own.leader() == own.memberId();
        if (term != own.term()) {
            term = own.term();
            attempts = 0;
            advised.clear();
            previousCommit = raft.hardState().commit();
        }
        if (!started || leader == null || (!leads && own.priority() <= leader.priority())) {
            advised.clear();
            return;
        }
        var policy = new PlacementPolicy(view, leader);
        if (leads) {
            consensus.preferSuccessors(policy.successors(), !view.isWellConnected(own.memberId()));
        }
        var transfers =
                leader.priority() == MemberStatus.CANNOT_LEAD ? List.<Transfer>of() : permitted(policy, own, raft);
        previousCommit = raft.hardState().commit();
        advised.keySet().retainAll(transfers);
        transfers.forEach(each -> advised.putIfAbsent(each, millis));
        // Writes wait during a transfer, so one that fails is retried less and less often.
        var timeout = Duration.ofMillis(own.progress().timeoutMillis());
        var retry = new Backoff(timeout, DELAY_MAX).delay(view.isWellConnected(own.leader()) ? attempts : 1);
        if (transfers.isEmpty()
                || raft.transferee() != 0
                || (0 < attempts && millis - attemptMillis < retry.toMillis())) {
            return;
        }
        var best = transfers.get(attempts % transfers.size());

        if (delay(best.reason(), view, own).toMillis() <= millis - advised.getOrDefault(best, millis)
                && budget.take(best.reason(), !view.cannotCommit(own.leader()))) {
            attempts++;
            attemptMillis = millis;
            if (best.reason() == Reason.SPEED) {
                cooldownUntilMillis =
                        millis + COOLDOWN.delay(recent(Reason.SPEED, LONG_AGO)).toMillis();
            }
            consensus.transferLeadership(best.to());
            record(best, policy);
        }
    }

    /** Returns the transfers that are up to this member. */
    private List<Transfer> permitted(PlacementPolicy policy, MemberHealth own, RaftStatus raft) {
        if (own.leader() != own.memberId()) {
            return policy.transfers().stream()
                    .limit(1)
                    .filter(new Transfer(own.memberId(), Reason.PRIORITY)::equals)
                    .toList();
        }
        return policy.transfers().stream()
                .filter(each -> each.reason() == Reason.PRIORITY
                        ? own.priority() == 0
                        : runtime.options().get(Setting.LEADER_PLACEMENT))
                .filter(each -> isReady(each, raft))
                .toList();
    }

    private boolean isReady(Transfer transfer, RaftStatus raft) {
        var peer = raft.peers().get(transfer.to());
        return peer != null
                && switch (transfer.reason()) {
                    case CONNECTIVITY, LOSS -> peer.mode() != PeerStatus.Mode.SNAPSHOT;
                    case SPEED, PRIORITY -> peer.mode() == PeerStatus.Mode.REPLICATE && previousCommit <= peer.match();
                };
    }

    /**
     * Returns how long a transfer must have been advised. In an election timeout, the reports of all members show a new
     * fault. A leader that cannot commit has less to lose.
     */
    private Duration delay(Reason reason, ClusterHealth view, MemberHealth own) {
        if (own.leader() != own.memberId()) {
            return BEFORE_REQUEST.delay(recent(reason, RECENT));
        }
        long timeout = own.progress().timeoutMillis();
        if (view.cannotCommit(own.memberId())) {
            return Duration.ofMillis(timeout / 5);
        }
        return new Backoff(Duration.ofMillis(timeout), DELAY_MAX)
                .delay(reason == Reason.PRIORITY ? recent(reason, RECENT) : 0);
    }

    private int recent(Reason reason, Duration period) {
        long now = runtime.environment().clock().millis();
        return (int) events.events().stream()
                .filter(event -> event.kind().equals(MemberEvent.PLACEMENT)
                        && event.action().equals(name(reason))
                        && Math.abs(now - event.time().toEpochMilli()) < period.toMillis())
                .count();
    }

    private static String name(Reason reason) {
        return reason.name().toLowerCase(Locale.ROOT);
    }

    private void record(Transfer transfer, PlacementPolicy policy) {
        var view = policy.view();
        var from = policy.leader();
        var to = Objects.requireNonNull(view.reports().get(transfer.to()));
        var why = switch (transfer.reason()) {
            case CONNECTIVITY, LOSS ->
                view.members().stream()
                        .filter(each ->
                                view.link(from.memberId(), each.id()).quality().isFaulty())
                        .map(MemberInfo::label)
                        .collect(Collectors.joining(", ", "the leader has faulty links to ", ""));
            case SPEED ->
                "its write latency is " + policy.latencyMillis(to) + " ms instead of " + policy.latencyMillis(from)
                        + " ms";
            case PRIORITY -> "its priority is " + to.priority() + " instead of " + from.priority();
        };
        var text = "Transferring leadership from " + MemberInfo.label(view.members(), from.memberId()) + " to "
                + MemberInfo.label(view.members(), to.memberId()) + ": " + why + ".";
        var reason = name(transfer.reason());
        events.add(new MemberEvent(
                runtime.environment().clock().instant(),
                MemberEvent.PLACEMENT,
                reason,
                text,
                transfer.reason() != Reason.PRIORITY));
        runtime.metrics()
                .counter("kvorum_leader_placement_transfers_total", "Leadership transfers started.", "reason")
                .add(1, reason);
        // Not on this loop: the log output may be on the slow disk.
        runtime.loops()
                .jobs()
                .execute(() -> LOG.atInfo()
                        .addKeyValue("leader-member-id", Long.toHexString(from.memberId()))
                        .addKeyValue("transferee-member-id", Long.toHexString(to.memberId()))
                        .addKeyValue("reason", text)
                        .log("transferring leadership to a better member"));
        syncEvents();
    }
}
