// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import static org.kvorum.admin.diagnosis.Finding.Severity.CRITICAL;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.admin.diagnosis.Finding.Topic;
import org.kvorum.admin.diagnosis.MemberState.Condition;
import org.kvorum.api.member.HashComparison;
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
        if (roster.hasQuorum()) {
            return Optional.empty();
        }
        if (roster.quorumLost()) {
            return Optional.of(lost(survivor));
        }
        if (roster.cannotCommit()) {
            return Optional.of(
                    new Finding(
                            CRITICAL,
                            Topic.QUORUM,
                            "",
                            "There is a leader, but it cannot replicate entries to a quorum.",
                            "Fix the links and the members listed below. If there are none, check the disks of the followers."));
        }
        return Optional.of(new Finding(
                CRITICAL,
                Topic.QUORUM,
                "",
                roster.hasLeader()
                        ? "There is a leader, but the healthy voters do not form a quorum."
                        : "A quorum of voters is reachable, but there is no leader.",
                "An election takes a few seconds; check again. If this persists, fix the members listed"
                        + " below, and check that they can reach each other's peer URLs."));
    }

    private static Finding lost(Optional<SurvivingMember> survivor) {
        String first = "If possible, bring the missing members back with their data: then nothing is lost. If"
                + " they are permanently lost, ";
        return survivor.map(best -> new Finding(
                        CRITICAL,
                        Topic.QUORUM,
                        "",
                        "The surviving member with the most recent data is "
                                + best.member().name() + ". " + best.loss(),
                        first + "run 'doctor --recover'."))
                .orElseGet(() -> new Finding(
                        CRITICAL,
                        Topic.QUORUM,
                        "",
                        "No reachable member can be used to start a new cluster.",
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
                        "The members report different leaders: " + roster.names(named.stream()) + ".",
                        "This is normal during an election; check again. If it persists, there are two clusters"
                                + " with the same ID (split brain): stop the members of one, and keep their data."));
    }

    private static Optional<Finding> corruption(ClusterMembers roster) {
        return roster.alarmed(AlarmRequest.CORRUPT).isEmpty()
                ? Optional.empty()
                : Optional.of(new Finding(
                        CRITICAL,
                        Topic.DATA,
                        "",
                        "The CORRUPT alarm is active: the members' data is inconsistent, and the cluster rejects"
                                + " requests.",
                        "'doctor --hashes' shows which members differ. " + MemberChecks.COMPARE
                                + " Replace the members with the wrong data, and run 'alarm disarm'."));
    }

    /** A member that differs from a quorum is corrupt. This is about the differences that remain without those. */
    private static Optional<Finding> hashes(ClusterObservations facts, ClusterMembers roster) {
        var ids = roster.members().stream()
                .filter(member -> member.condition() != Condition.CORRUPT)
                .map(MemberState::id)
                .toList();
        var hashes = new HashComparison(facts.hashes()).among(ids);
        return ids.stream().anyMatch(id -> !hashes.differentFrom(id).isEmpty())
                ? Optional.of(new Finding(
                        CRITICAL,
                        Topic.DATA,
                        "",
                        "The members' data is inconsistent, and no hash has a majority.",
                        "Save a snapshot of each member, and compare their keys. Keep the member with the correct"
                                + " data, and replace the others."))
                : Optional.empty();
    }
}
