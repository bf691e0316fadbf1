// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.admin.diagnosis.MemberState.Condition;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.HashComparison;
import org.kvorum.api.member.MemberFault;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.command.AlarmRequest;
import org.kvorum.text.HumanSize;

/**
 * Determines the condition of each member.
 *
 * @param observations those of members of the cluster
 */
record Conditions(ClusterObservations facts, List<Observation> observations, ClusterHealth health) {
    MemberState of(MemberInfo member) {
        var seen =
                observations.stream().filter(each -> each.id() == member.id()).findFirst();
        // A list that comes from metrics does not say who is a learner.
        var info = new MemberInfo(
                member.id(),
                member.name(),
                member.peerUrls(),
                member.clientUrls(),
                member.learner()
                        || (member.peerUrls().isEmpty()
                                && seen.filter(own -> own.status().learner()).isPresent()));
        var reason = repair(member.id(), seen)
                .or(() -> corruption(member.id(), seen))
                .orElseGet(() -> byProgress(
                        member.id(), seen, seen.map(Conditions::answering).orElseGet(() -> silent(member))));
        boolean votes = switch (reason.condition()) {
            case HEALTHY, CONNECTED, LAGGING -> true;
            case LEADERLESS, CUT_OFF, STALLED, DOWN -> false;
            case CORRUPT, WAITING, REPAIRING, BACKOFF, FAILING, BLOCKED ->
                seen.map(Observation::hasLeader)
                        .orElseGet(() -> reports(member.id(), seen).anyMatch(report -> report.term() != 0));
        };
        var progress = reason.condition() == Condition.REPAIRING
                ? reports(member.id(), seen).findFirst().flatMap(this::progress)
                : Optional.<MemberState.Progress>empty();
        return new MemberState(info, reason.condition(), reason.detail(), seen, votes, progress);
    }

    /** Returns the state of a member that has left to be replaced. Only its peers know it. */
    MemberState ofPending(MemberInfo left) {
        var reason = repair(left.id(), Optional.empty())
                .orElse(new Reason(
                        Condition.DOWN,
                        "it was removed from the member list for replacement, and has not rejoined as a learner"));
        return new MemberState(left, reason.condition(), reason.detail(), Optional.empty(), false, Optional.empty());
    }

    /** A member that takes part in Raft has an ID, and then catches up with the log. */
    private Optional<MemberState.Progress> progress(RepairReport report) {
        var step = report.progress();
        if (step.totalBytes() > 0) {
            return Optional.of(new MemberState.Progress(
                    step.receivedBytes(),
                    step.totalBytes(),
                    HumanSize.of(step.receivedBytes()) + " of " + HumanSize.of(step.totalBytes())
                            + " of the snapshot received"));
        }
        long applied = report.data().appliedIndex();
        long committed = observations.stream()
                .mapToLong(seen -> seen.status().committedIndex())
                .reduce(applied, Math::max);
        return report.memberId() == 0 || committed == 0
                ? Optional.empty()
                : Optional.of(new MemberState.Progress(
                        applied, committed, applied + " of " + committed + " log entries applied"));
    }

    private record Reason(Condition condition, String detail) {}

    /** A member that responds reports its own condition. If its client port is closed, its peers report it. */
    private Stream<RepairReport> reports(long id, Optional<Observation> seen) {
        return seen.map(List::of).orElse(observations).stream()
                .flatMap(statusSource -> statusSource.inspection().stream())
                .flatMap(inspection ->
                        Stream.ofNullable(inspection.repairs().reports().get(id)));
    }

    private Optional<Reason> repair(long id, Optional<Observation> seen) {
        return reports(id, seen)
                .flatMap(report -> report.progress().error().isEmpty()
                        ? conditionOf(report).map(condition -> new Reason(condition, report.detail())).stream()
                        : Stream.of(
                                new Reason(Condition.FAILING, report.progress().error())))
                .findFirst();
    }

    private static Optional<Condition> conditionOf(RepairReport report) {
        return switch (report.state()) {
            case HEALTHY -> Optional.empty();
            case STALLED -> Optional.of(Condition.STALLED);
            case CORRUPT, EMPTY, BOOTSTRAP -> Optional.of(Condition.WAITING);
            case REPAIRING -> Optional.of(Condition.REPAIRING);
            case BACKOFF -> Optional.of(Condition.BACKOFF);
            case BLOCKED -> Optional.of(Condition.BLOCKED);
        };
    }

    private Optional<Reason> corruption(long id, Optional<Observation> seen) {
        var found = seen.flatMap(Observation::fault).filter(MemberFault::corrupt);
        if (found.isPresent()) {
            return Optional.of(new Reason(Condition.CORRUPT, found.get().reason()));
        }
        if (ClusterMembers.alarmed(observations, AlarmRequest.CORRUPT).contains(id)) {
            return Optional.of(new Reason(Condition.CORRUPT, "the CORRUPT alarm is active for it"));
        }
        return differsFromQuorum(id)
                ? Optional.of(new Reason(Condition.CORRUPT, "its hash differs from the majority"))
                : Optional.empty();
    }

    private boolean differsFromQuorum(long id) {
        var hashes = new HashComparison(facts.hashes());
        int size = observations.stream()
                .mapToInt(seen -> seen.members().size())
                .max()
                .orElse(0);
        return hashes.among(hashes.differentFrom(id)).largestGroup().size() >= MemberInfo.quorum(size);
    }

    private static Reason answering(Observation seen) {
        return seen.fault()
                .map(fault -> new Reason(Condition.STALLED, fault.reason()))
                .orElseGet(() -> new Reason(seen.hasLeader() ? Condition.HEALTHY : Condition.LEADERLESS, ""));
    }

    /** A member that responds and has a leader may still receive or apply nothing. */
    private Reason byProgress(long id, Optional<Observation> seen, Reason otherwise) {
        if (otherwise.condition() != Condition.HEALTHY && otherwise.condition() != Condition.CONNECTED) {
            return otherwise;
        }
        long leader = ClusterMembers.leader(observations);
        // The failure of the leader is no fault of its followers.
        boolean led =
                health.reports().containsKey(leader) || observations.stream().anyMatch(each -> each.id() == leader);
        if (led && health.link(leader, id).quality().isBroken()) {
            return new Reason(Condition.CUT_OFF, "");
        }
        var report = health.reports().get(id);
        if (report == null || !report.isMeasured()) {
            return seen.flatMap(this::lag)
                    .map(lag -> new Reason(Condition.LAGGING, lag))
                    .orElse(otherwise);
        }
        var progress = report.progress();
        if (progress.isBehind()) {
            var wait = Duration.ofMillis(Math.max(progress.lagMillis(), progress.writeMillis()));
            return new Reason(Condition.LAGGING, "entries have waited for " + FindingFormat.time(wait));
        }
        return health.works(id) ? otherwise : new Reason(Condition.STALLED, "it is stopping, or reports a fault");
    }

    /** Members are not queried at the same time, so only an earlier commit index shows a lag under any load. */
    private Optional<String> lag(Observation seen) {
        long committed = observations.stream()
                .mapToLong(each -> facts.earlierCommits().getOrDefault(each.id(), 0L))
                .max()
                .orElse(0);
        long applied = seen.status().appliedIndex();
        return applied < committed
                ? Optional.of("applied index " + applied + ", commit index " + committed)
                : Optional.empty();
    }

    private Reason silent(MemberInfo member) {
        boolean connected = observations.stream()
                .anyMatch(seen -> seen.reaches(member.id())
                        && health.link(seen.id(), member.id()).quality() != MemberHealth.Quality.DOWN);
        return new Reason(connected ? Condition.CONNECTED : Condition.DOWN, whySilent(member, connected));
    }

    private String whySilent(MemberInfo member, boolean connected) {
        if (member.clientUrls().isEmpty()) {
            return member.peerUrls().isEmpty() ? "its address is unknown" : "it has never started";
        }
        if (facts.isHostLocal(member)) {
            return connected ? "it advertises only a loopback address" : "no peer connection to it was seen";
        }
        return facts.failureOf(member)
                .map(ClusterObservations.Failure::reason)
                .orElse("a different server responds at " + member.clientUrls().get(0));
    }
}
