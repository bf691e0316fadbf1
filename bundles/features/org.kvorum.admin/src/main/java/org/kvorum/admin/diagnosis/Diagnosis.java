// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.command.AlarmRequest;

/**
 * The result of a cluster health check.
 *
 * @param verdict in one word
 * @param severity of the whole: {@code CRITICAL} if a finding is, or if the cluster has lost all of its failure
 *     tolerance
 * @param summary a headline that names the members that do not work, then sentences about availability and failure
 *     tolerance
 * @param backup one sentence if the cluster has a backup that works
 * @param failuresTolerated how many more voters may fail without loss of quorum
 * @param voters the voters, and the members that a repair is replacing, in the order of their names
 * @param members in the order of their names
 * @param findings the most urgent first
 * @param actions the last automatic actions of the members that have responded, oldest first
 * @param survivor the member to recover from; empty unless the quorum is lost, and one has data that can be trusted
 * @param health the progress of the members, and the links between them
 */
public record Diagnosis(
        Verdict verdict,
        Finding.Severity severity,
        String summary,
        Optional<String> backup,
        int failuresTolerated,
        List<MemberState> voters,
        List<MemberState> members,
        List<Finding> findings,
        List<Action> actions,
        Optional<SurvivingMember> survivor,
        ClusterHealth health) {
    private static final int ACTIONS_MAX = 10;

    /** Copies the lists. */
    public Diagnosis {
        voters = List.copyOf(voters);
        members = List.copyOf(members);
        findings = List.copyOf(findings);
        actions = List.copyOf(actions);
    }

    /**
     * An automatic action of a member.
     *
     * @param member its name
     * @param event what, when and why
     */
    public record Action(String member, MemberEvent event) {}

    /** Diagnoses a cluster. */
    public static Diagnosis of(ClusterObservations facts) {
        var roster = ClusterMembers.of(facts);
        var survivor = roster.quorumLost() ? SurvivingMember.of(roster) : Optional.<SurvivingMember>empty();
        var backup = BackupChecks.of(roster);
        var findings = Stream.of(
                        QuorumChecks.of(facts, roster, survivor),
                        LinkChecks.of(roster),
                        MemberChecks.of(facts, roster),
                        MembershipChecks.of(roster),
                        HostChecks.of(roster),
                        SpaceChecks.of(roster),
                        backup.findings(),
                        AccessChecks.of(facts, roster))
                .flatMap(List::stream)
                .sorted(Comparator.comparing(Finding::severity))
                .toList();
        var verdict = verdict(roster, findings);
        int tolerated = roster.failureTolerance();
        var summary = new DiagnosisSummary(verdict, roster, tolerated);
        var severity = summary.isAtRisk()
                ? Finding.Severity.CRITICAL
                : findings.stream().findFirst().map(Finding::severity).orElse(Finding.Severity.NOTE);
        return new Diagnosis(
                verdict,
                severity,
                summary.text(),
                backup.summary(),
                tolerated,
                roster.intendedVoters(),
                roster.members(),
                findings,
                actions(roster),
                survivor,
                roster.health());
    }

    private static Verdict verdict(ClusterMembers roster, List<Finding> findings) {
        if (roster.members().isEmpty()) {
            return Verdict.UNKNOWN;
        }
        if (roster.quorumLost()) {
            return Verdict.QUORUM_LOST;
        }
        if (!roster.hasQuorum()
                || !roster.alarmed(AlarmRequest.NOSPACE).isEmpty()
                || !roster.alarmed(AlarmRequest.CORRUPT).isEmpty()) {
            return Verdict.UNAVAILABLE;
        }
        return findings.stream().allMatch(finding -> finding.severity() == Finding.Severity.NOTE)
                ? Verdict.HEALTHY
                : Verdict.DEGRADED;
    }

    private static List<Action> actions(ClusterMembers roster) {
        var all = roster.observations().stream()
                .flatMap(seen -> seen.inspection().stream()
                        .flatMap(inspection -> inspection.events().stream())
                        .filter(event -> event.isRepair() || event.kind().equals(MemberEvent.PLACEMENT))
                        .map(event -> new Action(roster.name(seen.id()), event)))
                .sorted(Comparator.comparing(action -> action.event().time()))
                .toList();
        return all.subList(Math.max(0, all.size() - ACTIONS_MAX), all.size());
    }
}
