// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import static org.kvorum.admin.diagnosis.Finding.Severity.CRITICAL;
import static org.kvorum.admin.diagnosis.Finding.Severity.NOTE;
import static org.kvorum.admin.diagnosis.Finding.Severity.WARNING;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.kvorum.admin.diagnosis.Finding.Topic;
import org.kvorum.admin.diagnosis.MemberState.Condition;

/** Finds what is wrong with the composition of the cluster: its size, its versions, and its ability to repair. */
final class MembershipChecks {
    /** These releases of etcd can lose writes when a member crashes. */
    private static final Set<String> UNSAFE_VERSIONS = Set.of("3.5.0", "3.5.1", "3.5.2");

    /** With fewer voters, the cluster loses its quorum when one fails. */
    private static final int VOTERS_FOR_REPAIR = 3;

    private final ClusterMembers roster;
    private final List<Finding> findings = new ArrayList<>();

    private MembershipChecks(ClusterMembers roster) {
        this.roster = roster;
    }

    static List<Finding> of(ClusterMembers roster) {
        var checks = new MembershipChecks(roster);
        if (!roster.members().isEmpty()) {
            checks.nonMembers();
            if (checks.areVotersKnown()) {
                checks.size();
            }
            checks.learners();
            checks.versions();
            checks.autoRepair();
        }
        return checks.findings;
    }

    private void nonMembers() {
        var clusters = roster.observations().stream()
                .map(seen -> seen.status().clusterId())
                .toList();
        // Several endpoints may lead to the same server.
        var reported = new HashSet<List<Long>>();
        for (var nonMember : roster.nonMembers()) {
            long cluster = nonMember.status().clusterId();
            if (!reported.add(List.of(cluster, nonMember.id()))) {
                continue;
            }
            findings.add(
                    cluster != 0 && !clusters.contains(cluster)
                            ? new Finding(
                                    CRITICAL,
                                    Topic.MEMBERSHIP,
                                    nonMember.endpoint(),
                                    "It belongs to a different cluster, " + Long.toHexString(cluster)
                                            + ", and serves different data.",
                                    "Check the endpoints of your clients. " + MemberChecks.COMPARE)
                            : new Finding(
                                    CRITICAL,
                                    Topic.MEMBERSHIP,
                                    nonMember.endpoint(),
                                    "It is running as member " + Long.toHexString(nonMember.id())
                                            + ", which is not in the member list, and serves different data.",
                                    "Keep clients away from it. " + MemberChecks.COMPARE));
        }
    }

    private void size() {
        int voters = roster.intendedVoters().size();
        if (voters == 1) {
            findings.add(new Finding(
                    NOTE,
                    Topic.MEMBERSHIP,
                    "",
                    "There is only one voter, so the cluster has no high availability.",
                    "Keep backups, or add two members."));
        } else if (voters % 2 == 0) {
            findings.add(new Finding(
                    NOTE,
                    Topic.MEMBERSHIP,
                    "",
                    voters + " voters tolerate no more failures than " + (voters - 1) + ".",
                    "Add a member, or remove one."));
        }
    }

    private void learners() {
        for (var learner : unmanagedLearners()) {
            if (learner.works()) {
                findings.add(new Finding(
                        NOTE,
                        Topic.MEMBERSHIP,
                        learner.name(),
                        "It is a learner, and does not count towards the quorum.",
                        "To make it a voter, run 'member promote " + Long.toHexString(learner.id()) + "'."));
            }
        }
    }

    /** A learner that is down may be in the middle of a repair, and then votes when it is back. */
    private boolean areVotersKnown() {
        return unmanagedLearners().stream().noneMatch(learner -> learner.condition() == Condition.DOWN);
    }

    /** Returns the learners that are not part of a repair. */
    private List<MemberState> unmanagedLearners() {
        return roster.members().stream()
                .filter(member -> member.info().learner())
                .filter(member -> !roster.intendedVoters().contains(member))
                .toList();
    }

    private void versions() {
        var known = roster.observations().stream()
                .filter(seen -> !seen.version().isEmpty())
                .toList();
        if (known.stream().map(Observation::version).distinct().count() > 1) {
            long releases = known.stream()
                    .map(seen -> seen.version().replaceFirst("^(\\d+\\.\\d+).*", "$1"))
                    .distinct()
                    .count();
            var list = known.stream()
                    .map(seen -> roster.name(seen.id()) + " has " + seen.version())
                    .collect(Collectors.joining(", "));
            findings.add(new Finding(
                    releases > 1 ? WARNING : NOTE,
                    Topic.VERSION,
                    "",
                    "The members run different versions: " + list + ".",
                    "Finish the upgrade, one member at a time."));
        }
        for (var seen : known) {
            if (UNSAFE_VERSIONS.contains(seen.version())) {
                findings.add(new Finding(
                        WARNING,
                        Topic.VERSION,
                        roster.name(seen.id()),
                        "etcd " + seen.version() + " can lose writes when it crashes.",
                        "Upgrade it."));
            }
        }
    }

    /** etcd members have no inspection, and no such flag. */
    private void autoRepair() {
        var off = new ArrayList<Long>();
        var places = new ArrayList<Long>();
        for (var seen : roster.observations()) {
            seen.inspection().ifPresent(inspection -> {
                if (inspection.repairs().enabled()) {
                    places.add(inspection.learnersMax());
                } else {
                    off.add(seen.id());
                }
            });
        }
        if (!off.isEmpty()) {
            findings.add(new Finding(
                    NOTE,
                    Topic.REPAIR,
                    "",
                    "--auto-repair is off on " + roster.names(off.stream())
                            + ": corruption or a lost disk requires manual intervention.",
                    "Start the members with --auto-repair."));
        }
        if (!places.isEmpty()) {
            obstacles(Collections.min(places));
        }
    }

    private void obstacles(long learnersMax) {
        if (roster.intendedVoters().size() < VOTERS_FOR_REPAIR) {
            if (areVotersKnown()) {
                findings.add(new Finding(
                        NOTE,
                        Topic.REPAIR,
                        "",
                        "--auto-repair cannot repair corrupt data: that requires a quorum without the corrupt member.",
                        "Run at least three voters."));
            }
        } else if (unmanagedLearners().size() >= learnersMax) {
            findings.add(new Finding(
                    WARNING,
                    Topic.REPAIR,
                    "",
                    "--auto-repair cannot replace a member: that requires adding a learner, but the limit"
                            + " --max-learners=" + learnersMax + " is reached.",
                    "Promote or remove a learner, or raise --max-learners on all members."));
        }
    }
}
