// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import static org.kvorum.admin.diagnosis.Finding.Severity.CRITICAL;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.admin.diagnosis.Finding.Topic;
import org.kvorum.admin.diagnosis.MemberState.Condition;
import org.kvorum.command.AlarmRequest;

/** Finds what concerns the whole cluster: the quorum, the leader, and whether they have the same data. */
final class QuorumChecks {
    private QuorumChecks() {}

    static List<Finding> of(ClusterObservations facts, ClusterMembers roster, Optional<SurvivingMember> survivor) {
        if (roster.members().isEmpty()) {
            return List.of();
        }
        return Stream.of(majority(roster, survivor), leaders(roster), corruption(roster), hashes(facts, roster))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<Finding> majority(ClusterMembers roster, Optional<SurvivingMember> survivor) {
        if (roster.majorityWorks()) {
            return Optional.empty();
        }
        if (roster.majorityLost()) {
            return Optional.of(lost(survivor));
        }
        return Optional.of(new Finding(
                CRITICAL,
                Topic.QUORUM,
                "",
                roster.hasLeader()
                        ? "A leader is known, but fewer than a majority of the voters work."
                        : "A majority of the voters answers, but none knows a leader.",
                "An election takes a few seconds; look again. If this stays, see to the members below, and check that"
                        + " they reach each other's peer URLs."));
    }

    private static Finding lost(Optional<SurvivingMember> survivor) {
        String first = "Bring the missing members back with their data, if you"
                + " can: then nothing is lost. If they are gone for good, ";
        return survivor.map(best -> new Finding(
                        CRITICAL,
                        Topic.QUORUM,
                        "",
                        "The survivor with the most data is " + best.member().name() + ". " + best.loss(),
                        first + "run 'doctor --recover'."))
                .orElseGet(() -> new Finding(
                        CRITICAL,
                        Topic.QUORUM,
                        "",
                        "No member that answers can be the start of a new cluster.",
                        first + "restore a backup."));
    }

    private static Optional<Finding> leaders(ClusterMembers roster) {
        var named = roster.observations().stream()
                .filter(seen -> seen.hasLeader() && seen.status().leader() != Observation.UNNAMED_LEADER)
                .map(seen -> seen.status().leader())
                .distinct()
                .toList();
        return named.size() < 2
                ? Optional.empty()
                : Optional.of(new Finding(
                        CRITICAL,
                        Topic.QUORUM,
                        "",
                        "The members name different leaders: " + roster.names(named.stream()) + ".",
                        "That is normal during an election; look again. If it stays, there are two clusters with one"
                                + " id: stop the members of one, and keep their data."));
    }

    private static Optional<Finding> corruption(ClusterMembers roster) {
        return roster.alarmed(AlarmRequest.CORRUPT).isEmpty()
                ? Optional.empty()
                : Optional.of(new Finding(
                        CRITICAL,
                        Topic.DATA,
                        "",
                        "The alarm CORRUPT is active: members have different data, and the cluster refuses requests.",
                        "Replace the member that differs; 'doctor --hashes' finds it. Then run 'alarm disarm'."));
    }

    /** A member that differs from a quorum is corrupt. This is about the differences that remain without those. */
    private static Optional<Finding> hashes(ClusterObservations facts, ClusterMembers roster) {
        var hashes = roster.members().stream()
                .filter(member -> member.condition() != Condition.CORRUPT)
                .flatMap(member -> Stream.ofNullable(facts.hashes().get(member.id())))
                .toList();
        return hashes.stream().anyMatch(one -> hashes.stream().anyMatch(other -> Conditions.differ(one, other)))
                ? Optional.of(new Finding(
                        CRITICAL,
                        Topic.DATA,
                        "",
                        "Members have different data, and no majority agrees on one hash.",
                        "Save a snapshot of each member, and compare their keys. Keep the member that is right, and"
                                + " replace the others."))
                : Optional.empty();
    }
}
