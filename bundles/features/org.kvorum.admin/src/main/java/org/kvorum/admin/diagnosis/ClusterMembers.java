// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairStatus;
import org.kvorum.api.member.Replacement;
import org.kvorum.command.AlarmRequest;

/**
 * The members of the cluster with their states, and what follows for the quorum.
 *
 * @param members in the order of their names; empty if no endpoint has returned the member list
 * @param pendingReplacements the members that have left to be replaced, and have no replacement yet
 * @param nonMembers the observations of servers that are not members
 */
record ClusterMembers(
        List<MemberState> members,
        List<MemberState> pendingReplacements,
        List<Observation> nonMembers,
        ClusterHealth health) {
    static ClusterMembers of(ClusterObservations facts) {
        var statusSource = statusSource(facts.observations());
        if (statusSource.isEmpty()) {
            return new ClusterMembers(List.of(), List.of(), List.of(), new ClusterHealth(List.of(), Map.of()));
        }
        var belong = facts.observations().stream()
                .collect(Collectors.partitioningBy(seen -> belongs(seen, statusSource.get())));
        var observations = belong.getOrDefault(true, List.of());
        var reports = reports(observations);
        var conditions = new Conditions(
                facts, observations, new ClusterHealth(statusSource.get().members(), reports));
        var members = statusSource.get().members().stream()
                .map(conditions::of)
                .sorted(Comparator.comparing(MemberState::name))
                .toList();
        // The report may be a little older than the member list.
        var pending = views(conditions.observations())
                .flatMap(view -> view.pendingReplacements().stream())
                .distinct()
                .filter(left -> members.stream()
                        .noneMatch(member -> member.id() == left.id()
                                || (member.info().learner()
                                        && member.info().peerUrls().equals(left.peerUrls()))))
                .map(conditions::ofPending)
                .toList();
        return new ClusterMembers(
                members,
                pending,
                belong.getOrDefault(false, List.of()),
                new ClusterHealth(members.stream().map(MemberState::info).toList(), reports));
    }

    /** A member's own report is newer than the one that a peer has of it. */
    private static Map<Long, MemberHealth> reports(List<Observation> observations) {
        var reports = new HashMap<Long, MemberHealth>();
        for (var seen : observations) {
            for (var report : seen.inspection().map(Inspection::health).orElse(List.of())) {
                reports.merge(report.memberId(), report, (known, next) -> next.memberId() == seen.id() ? next : known);
            }
        }
        // Without a login, the metrics still name the faulty links.
        for (var seen : observations) {
            seen.measurements()
                    .map(Measurements::faultyLinks)
                    .filter(links -> !links.isEmpty())
                    .ifPresent(links -> reports.putIfAbsent(
                            seen.id(),
                            new MemberHealth(
                                    seen.id(),
                                    0,
                                    0,
                                    0,
                                    0,
                                    false,
                                    false,
                                    0,
                                    0,
                                    MemberHealth.Progress.UNKNOWN,
                                    links,
                                    Optional.empty())));
        }
        return reports;
    }

    /** Returns the leader of the latest term that has one; 0 for none. */
    static long leader(List<Observation> observations) {
        return observations.stream()
                .filter(Observation::hasLeader)
                .max(Comparator.<Observation>comparingLong(seen -> seen.status().term())
                        .thenComparing(Observation::leads))
                .map(seen -> seen.status().leader())
                .orElse(0L);
    }

    /** Returns the links that have a finding. Their effects need none. */
    List<MemberLink> faultyLinks() {
        return MemberLink.all(members, health).stream()
                .filter(MemberLink::isAtFault)
                .toList();
    }

    boolean hasFaultyLink(long id) {
        return faultyLinks().stream().anyMatch(link -> link.endsAt(id));
    }

    boolean hasFaultyLink(long id, long other) {
        return id != other && faultyLinks().stream().anyMatch(link -> link.endsAt(id) && link.endsAt(other));
    }

    boolean cannotCommit() {
        return hasLeader() && health.cannotCommit(leader(observations()));
    }

    int failureTolerance() {
        return hasQuorum()
                ? health.failureTolerance(id -> members.stream().anyMatch(each -> each.id() == id && each.works()))
                : 0;
    }

    /** Returns the member whose member list is used: the most up-to-date one of the cluster with the most members. */
    private static Optional<Observation> statusSource(List<Observation> all) {
        return all.stream()
                .filter(seen -> !seen.members().isEmpty())
                .max(Comparator.<Observation>comparingLong(seen -> all.stream()
                                .filter(other -> sameCluster(seen, other))
                                .map(Observation::id)
                                .distinct()
                                .count())
                        .thenComparing(seen -> seen.refusal().isEmpty())
                        .thenComparing(Observation::hasLeader)
                        .thenComparingLong(seen -> seen.status().appliedIndex()));
    }

    private static boolean belongs(Observation seen, Observation statusSource) {
        return sameCluster(seen, statusSource)
                && statusSource.members().stream().anyMatch(member -> member.id() == seen.id());
    }

    private static boolean sameCluster(Observation one, Observation other) {
        long first = one.status().clusterId();
        long second = other.status().clusterId();
        return first == second || first == 0 || second == 0;
    }

    /** Returns one observation per member. */
    List<Observation> observations() {
        return members.stream().flatMap(member -> member.observation().stream()).toList();
    }

    List<MemberState> voters() {
        return members.stream().filter(member -> !member.info().learner()).toList();
    }

    int quorum() {
        return MemberInfo.quorum(voters().size());
    }

    int working() {
        return (int) voters().stream().filter(MemberState::works).count();
    }

    int voting() {
        return (int) voters().stream().filter(MemberState::votes).count();
    }

    int answering() {
        return (int) voters().stream().filter(MemberState::isReachable).count();
    }

    boolean hasLeader() {
        return observations().stream().anyMatch(Observation::hasLeader);
    }

    /**
     * Without metrics, members that the observer does not reach may work: then the existence of a leader implies a
     * quorum.
     */
    boolean hasQuorum() {
        boolean connectionsKnown =
                observations().stream().anyMatch(seen -> seen.measurements().isPresent());
        return hasLeader()
                && !cannotCommit()
                && (voting() >= quorum() || (!connectionsKnown && answering() < quorum()));
    }

    boolean quorumLost() {
        return !members.isEmpty() && !hasLeader() && answering() < quorum();
    }

    /** Returns the members that have raised an alarm of this kind. */
    List<Long> alarmed(int kind) {
        return alarmed(observations(), kind);
    }

    static List<Long> alarmed(List<Observation> observations, int kind) {
        // A member without a leader may not know that an alarm was cleared.
        boolean led = observations.stream().anyMatch(Observation::hasLeader);
        return observations.stream()
                .filter(seen -> seen.hasLeader() || !led)
                .flatMap(seen -> seen.status().alarms().stream())
                .filter(alarm -> alarm.alarm() == kind)
                .map(AlarmRequest::memberId)
                .distinct()
                .toList();
    }

    /** Returns what the Kvorum members that have a leader, and so are up to date, know about repairs. */
    List<RepairStatus> repairs() {
        return observations().stream()
                .filter(Observation::hasLeader)
                .flatMap(seen -> seen.inspection().map(Inspection::repairs).stream())
                .toList();
    }

    /** Returns what the members that have a leader, and so are up to date, know beyond the member list. */
    private static Stream<RepairReport.Cluster> views(List<Observation> observations) {
        return observations.stream()
                .filter(Observation::hasLeader)
                .flatMap(seen ->
                        seen.inspection().map(own -> own.repairs().reports().get(seen.id())).stream())
                .map(RepairReport::cluster);
    }

    /** Returns the members, and then the pending replacements. */
    Stream<MemberState> withPending() {
        return Stream.concat(members.stream(), pendingReplacements.stream());
    }

    /** Returns the voters, and the members that are voters again when their replacement has finished. */
    List<MemberState> intendedVoters() {
        return withPending()
                .filter(member -> !member.info().learner() || replacesVoter(member))
                .sorted(Comparator.comparing(MemberState::name))
                .toList();
    }

    /** etcd members keep no replacement marks. A learner that runs reports a repair only until its promotion. */
    private boolean replacesVoter(MemberState learner) {
        return (learner.condition() == MemberState.Condition.REPAIRING
                        && learner.observation().isPresent())
                || views(observations())
                        .flatMap(view -> Stream.ofNullable(view.replacements().get(learner.id())))
                        .anyMatch(Replacement::voter);
    }

    /** Returns the name of a member, or else the id in hexadecimal. */
    String name(long id) {
        return MemberInfo.label(members.stream().map(MemberState::info).toList(), id);
    }

    String names(Stream<Long> ids) {
        return ids.map(this::name).collect(Collectors.joining(", "));
    }
}
