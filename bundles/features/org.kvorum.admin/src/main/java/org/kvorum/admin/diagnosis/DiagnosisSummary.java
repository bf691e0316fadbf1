// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.kvorum.admin.diagnosis.MemberState.Condition;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.command.AlarmRequest;

/**
 * The first sentences of a diagnosis.
 *
 * @param tolerated how many more voters may fail without loss of quorum
 */
record DiagnosisSummary(Verdict verdict, ClusterMembers roster, int tolerated) {
    /** Returns whether the cluster works, and was built to tolerate a failure, but now tolerates none. */
    boolean isAtRisk() {
        return verdict == Verdict.DEGRADED
                && tolerated == 0
                && roster.intendedVoters().size() >= 3;
    }

    String text() {
        String voters = " of " + FindingFormat.count(roster.intendedVoters().size(), "voter") + " available, quorum is "
                + roster.quorum() + ").";
        boolean byLinks = roster.hasQuorum() && tolerated < roster.working() - roster.quorum();
        String risk = "the next failure " + (byLinks ? "can cause" : "causes") + " quorum loss.";
        String tolerance = " Failure tolerance: " + tolerated + (byLinks ? ", limited by faulty links (" : " (")
                + Math.max(roster.working(), Math.min(roster.voting(), roster.quorum())) + voters;
        String members = failedMembers();
        int links = roster.faultyLinks().size();
        if (0 < links) {
            members += (members.isEmpty() ? "" : "; ") + links + (links == 1 ? " link is" : " links are") + " faulty";
        }
        return switch (verdict) {
            case HEALTHY ->
                (roster.health().reports().isEmpty()
                                ? "No fault was found, but no member reports whether writes commit."
                                : "The cluster is healthy.")
                        + tolerance;
            case DEGRADED ->
                (members.isEmpty() ? "" : members + ". ") + "The cluster is available, but "
                        + (isAtRisk() ? risk : "needs attention.") + tolerance;
            case UNAVAILABLE ->
                FindingFormat.because("The cluster cannot accept writes", whyUnavailable(members)) + tolerance;
            case QUORUM_LOST ->
                FindingFormat.because("The cluster has lost quorum", members) + " It cannot accept writes ("
                        + roster.answering() + voters;
            case UNKNOWN -> "The state of the cluster is unknown: no endpoint returned the member list.";
        };
    }

    private String whyUnavailable(String members) {
        if (!roster.hasQuorum()) {
            return !members.isEmpty()
                    ? members
                    : roster.hasLeader() ? "its leader commits nothing" : "it has no leader";
        }
        return "the " + (roster.alarmed(AlarmRequest.CORRUPT).isEmpty() ? "NOSPACE" : "CORRUPT") + " alarm is active";
    }

    /** Returns a clause about the members that do not work; empty if there are none. */
    private String failedMembers() {
        var byCondition = roster.withPending()
                // If no member has a leader, that is no fault of one.
                .filter(member -> !member.works() && (member.condition() != Condition.LEADERLESS || roster.hasLeader()))
                .collect(Collectors.groupingBy(
                        member -> member.condition() == Condition.CUT_OFF ? Condition.LEADERLESS : member.condition()));
        return byCondition.keySet().stream()
                .sorted(Comparator.reverseOrder())
                .map(condition -> clause(condition, byCondition.getOrDefault(condition, List.of())))
                .collect(Collectors.joining("; "));
    }

    private String clause(Condition condition, List<MemberState> members) {
        var names = members.stream().map(this::name).toList();
        int last = names.size() - 1;
        var subject = last == 0 ? names.get(0) : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
        var is = subject + (last == 0 ? " is " : " are ");
        return switch (condition) {
            case HEALTHY, CONNECTED -> is + "running";
            case LEADERLESS, CUT_OFF -> is + "cut off from the leader";
            case LAGGING -> is + "lagging";
            case STALLED -> is + "stalled";
            case CORRUPT -> is + "corrupt";
            case WAITING, BACKOFF -> is + "waiting for a repair";
            case REPAIRING -> is + "being repaired";
            case FAILING -> subject + (last == 0 ? " has a repair that keeps" : " have repairs that keep") + " failing";
            case BLOCKED -> subject + " cannot be repaired automatically";
            case DOWN -> is + "down";
        };
    }

    private String name(MemberState member) {
        var info = member.info();
        // A new member has no name until it has started.
        var name = info.name().isEmpty() && !info.peerUrls().isEmpty()
                ? info.peerUrls().get(0)
                : member.name();
        return member.condition() == Condition.DOWN && wasLeader(member.id()) ? name + " (the former leader)" : name;
    }

    /** Until the election, the other members name it as their leader. Afterwards, their event logs do. */
    private boolean wasLeader(long id) {
        var actions = Set.of(MemberEvent.reachability(id, true), MemberEvent.reachability(id, false));
        return roster.observations().stream().anyMatch(seen -> seen.status().leader() == id)
                || roster.observations().stream()
                        .flatMap(seen -> seen.inspection().stream())
                        .flatMap(inspection -> inspection.events().stream())
                        .filter(event -> actions.contains(event.action()))
                        .max(Comparator.comparing(MemberEvent::time))
                        .filter(event -> event.kind().equals(MemberEvent.LEADER))
                        .isPresent();
    }
}
