// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import static org.kvorum.api.member.MemberStatus.CANNOT_LEAD;
import static org.kvorum.api.member.MemberStatus.DEFAULT_PRIORITY;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MaintenanceStatus.Defragmentation;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.concurrent.Backoff;
import org.kvorum.raft.PeerStatus;
import org.kvorum.raft.RaftStatus;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the leadership to the healthy, up-to-date voter with the highest {@code --leader-priority}. Raft loop.
 *
 * <p>Only members with a priority other than the default act, so the others may be etcd members. A leader with priority
 * 0 starts the transfer itself. A follower with a high priority requests it from the leader, with Raft's own message.
 * Raft makes every transfer safe; a wrong observation here can only delay writes for an election timeout.
 */
public final class LeaderPriority {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderPriority.class);

    private static final String EVENT = "priority";
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** How long a voter must be the best one, by the number of recent transfers that this member has started. */
    private static final Backoff BEFORE_REQUEST = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(5));

    private static final Backoff BEFORE_TRANSFER = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));
    private static final Duration RECENT = Duration.ofMinutes(15);

    private final MemberRuntime runtime;
    private final KvorumMember member;
    private final Supplier<PeerClient> client;
    private final Supplier<CompletionStage<Optional<RepairReport>>> ownReport;
    private final LongConsumer transfer;
    private final long priority;

    /** A term whose leader has at least the priority of this member. A priority changes only with a restart. */
    private long settledTerm;

    private long previousCommit;
    private Choice choice = Choice.NONE;
    private long chosenNanos;

    /** A voter that has responded; it is fit if it is healthy and up to date. */
    private record Voter(long id, long priority, boolean fit) {}

    private record Choice(long term, long id) {
        static final Choice NONE = new Choice(0, 0);
    }

    /** Creates the task; {@code transfer} starts or requests a transfer to a voter. */
    public LeaderPriority(
            MemberRuntime runtime,
            KvorumMember member,
            Supplier<PeerClient> client,
            Supplier<CompletionStage<Optional<RepairReport>>> ownReport,
            LongConsumer transfer) {
        this.runtime = runtime;
        this.member = member;
        this.client = client;
        this.ownReport = ownReport;
        this.transfer = transfer;
        this.priority = runtime.options().get(Setting.LEADER_PRIORITY);
    }

    /** Begins after the event log is read: the backoff must survive the restarts of a member that keeps crashing. */
    public void start() {
        if (priority != DEFAULT_PRIORITY) {
            var unused = syncEvents().thenRun(this::next);
        }
    }

    private CompletableFuture<Boolean> syncEvents() {
        return runtime.offload(() -> {
            member.diagnostics().eventLog().sync();
            return true;
        });
    }

    private void next() {
        if (!runtime.lifecycle().isClosed()) {
            runtime.loops().raft().schedule(INTERVAL, this::round);
        }
    }

    private void round() {
        var own = member.status();
        boolean leads = own.leader() == own.memberId();
        long commit = previousCommit;
        previousCommit = own.committedIndex();
        if (priority == 0 ? !leads : leads || own.leader() == 0 || own.learner() || own.term() == settledTerm) {
            choice = Choice.NONE;
            next();
            return;
        }
        var raft = member.diagnostics().raft();
        var polls = member.cluster().members().stream()
                .filter(each -> !each.learner())
                .map(each -> (each.id() == own.memberId() ? pollSelf(own) : poll(each, own, raft, commit))
                        .handle((voter, unreachable) -> Optional.ofNullable(voter))
                        .toCompletableFuture())
                .toList();
        var unused = CompletableFuture.allOf(polls.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> runtime.loops().raft().execute(() -> {
                    decide(
                            own,
                            polls.stream().flatMap(poll -> poll.join().stream()).toList(),
                            polls.size());
                    next();
                }));
    }

    /** A follower knows only from a linearizable read whether it is up to date. */
    private CompletionStage<Voter> pollSelf(MemberStatus own) {
        long deadlineNanos =
                runtime.ticker().nanos() + runtime.options().electionTimeout().toNanos();
        return member.linearizableRead()
                .thenCombine(
                        ownReport.get(),
                        (read, report) -> new Voter(
                                own.memberId(),
                                own.leaderPriority(),
                                runtime.ticker().nanos() - deadlineNanos < 0 && isHealthy(report)));
    }

    /** Polls a peer, which is up to date if it has all entries that were committed one round ago. */
    private CompletionStage<Voter> poll(
            MemberInfo peer, MemberStatus own, CompletableFuture<RaftStatus> raft, long commit) {
        return client.get().inspect(peer.peerUrls(), INTERVAL).thenCombine(raft, (seen, view) -> {
            if (isEtcd(seen)) {
                var progress = view.peers().get(peer.id());
                return new Voter(
                        peer.id(),
                        DEFAULT_PRIORITY,
                        progress != null && progress.mode() == PeerStatus.Mode.REPLICATE && commit <= progress.match());
            }
            return seen.status()
                    .filter(status -> status.clusterId() == own.clusterId() && status.memberId() == peer.id())
                    .map(status -> new Voter(
                            peer.id(),
                            status.leaderPriority(),
                            status.term() == own.term() && commit <= status.appliedIndex() && isHealthy(seen.report())))
                    .orElse(new Voter(peer.id(), CANNOT_LEAD, false));
        });
    }

    private static boolean isEtcd(Inspection seen) {
        return seen.status().isEmpty() && seen.report().isEmpty();
    }

    /** Only members with {@code --auto-repair} have a report. One that was too slow as the leader is not chosen. */
    private static boolean isHealthy(Optional<RepairReport> report) {
        return report.stream()
                .allMatch(each -> each.state() == RepairReport.State.HEALTHY
                        && !each.maintenance().coolingDown()
                        && each.maintenance().defragmentation() != Defragmentation.ACTIVE);
    }

    private void decide(MemberStatus own, List<Voter> responses, int voters) {
        long ofLeader = responses.stream()
                .filter(voter -> voter.id == own.leader())
                .mapToLong(Voter::priority)
                .findFirst()
                .orElse(CANNOT_LEAD);
        if (priority <= ofLeader && priority != 0) {
            settledTerm = own.term();
        }
        // A leader that cannot lead transfers the leadership by itself. Without a quorum, this member could not win.
        var best = responses.stream()
                .filter(voter -> voter.fit && ofLeader < voter.priority)
                .max(Comparator.comparingLong(Voter::priority).thenComparingLong(Voter::id))
                .filter(voter -> ofLeader != CANNOT_LEAD && voters < 2 * responses.size())
                .filter(voter -> priority == 0 || voter.id == own.memberId());
        var now = best.map(voter -> new Choice(own.term(), voter.id)).orElse(Choice.NONE);
        if (!now.equals(choice)) {
            choice = now;
            chosenNanos = runtime.ticker().nanos();
        } else if (best.isPresent()
                && member.term() == own.term()
                && backoff().toNanos() <= runtime.ticker().nanos() - chosenNanos) {
            choice = Choice.NONE;
            transferTo(best.get(), own.leader(), ofLeader);
        }
    }

    private Duration backoff() {
        var now = runtime.environment().clock().instant();
        long recent = member.diagnostics().eventLog().events().stream()
                .filter(event -> event.kind().equals(EVENT)
                        && Math.abs(now.toEpochMilli() - event.time().toEpochMilli()) < RECENT.toMillis())
                .count();
        return (priority == 0 ? BEFORE_TRANSFER : BEFORE_REQUEST).delay((int) recent);
    }

    private void transferTo(Voter best, long leader, long ofLeader) {
        var members = member.cluster().members();
        var text = "Transferring leadership from " + MemberInfo.label(members, leader) + " (priority " + ofLeader
                + ") to " + MemberInfo.label(members, best.id) + " (priority " + best.priority + ").";
        LOG.atInfo()
                .addKeyValue("leader-member-id", Long.toHexString(leader))
                .addKeyValue("transferee-member-id", Long.toHexString(best.id))
                .addKeyValue("reason", text)
                .log("transferring leadership to a member with a higher priority");
        member.diagnostics()
                .eventLog()
                .add(new MemberEvent(runtime.environment().clock().instant(), EVENT, "", text, false));
        var unused = syncEvents();
        transfer.accept(best.id);
    }
}
