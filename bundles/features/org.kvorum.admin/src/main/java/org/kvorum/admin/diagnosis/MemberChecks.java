// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import static org.kvorum.admin.diagnosis.Finding.Severity.CRITICAL;
import static org.kvorum.admin.diagnosis.Finding.Severity.WARNING;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.admin.diagnosis.Finding.Topic;
import org.kvorum.api.member.DataSummary;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairStatus;

/** Finds the members that do not work, are being repaired, or are behind. */
final class MemberChecks {
    /** The advice for data that differs. The number of members that have it does not show which is right. */
    static final String COMPARE =
            "Keep all data directories: the majority may be the one with the wrong data. Check the"
                    + " volumes of all members, and compare their keys.";

    private MemberChecks() {}

    static List<Finding> of(ClusterObservations facts, ClusterMembers roster) {
        return Stream.of(
                        roster.withPending().flatMap(member -> condition(facts, roster, member).stream()),
                        unlisted(roster),
                        roster.members().stream().flatMap(MemberChecks::lacksWatches),
                        roster.members().stream().flatMap(MemberChecks::quarantined))
                .flatMap(findings -> findings)
                .toList();
    }

    /** Finds the members of {@code --members-file} that cannot join because they have old data. */
    private static Stream<Finding> unlisted(ClusterMembers roster) {
        return roster.repairs().stream()
                .flatMap(repairs -> repairs.reports().entrySet().stream())
                .filter(report -> roster.withPending().noneMatch(member -> member.id() == report.getKey()))
                .map(Map.Entry::getValue)
                .flatMap(report -> report.request().stream().map(request -> approval(request, report.detail())))
                .distinct();
    }

    private static Finding approval(RepairReport.Request request, String detail) {
        var command = "'repair approve " + request.name() + "'";
        return new Finding(
                CRITICAL,
                Topic.REPAIR,
                request.name(),
                FindingFormat.because("It waits for an operator", detail),
                request.data().equals(DataSummary.NONE)
                        ? "If its volume still exists, mount it. If it is lost, run " + command + "."
                        : COMPARE + " " + command + " shows both sides before it changes anything.");
    }

    private static Stream<Finding> lacksWatches(MemberState member) {
        return member.observation().flatMap(Observation::measurements).filter(Measurements::lacksWatches).stream()
                .map(measured -> new Finding(
                        WARNING,
                        Topic.MEMBER,
                        member.name(),
                        "It serves no watches, because the bundle org.kvorum.watch is not active.",
                        "Run 'start org.kvorum.watch' in its shell."));
    }

    private static Stream<Finding> quarantined(MemberState member) {
        return member.observation().flatMap(Observation::inspection).stream()
                .flatMap(inspection -> inspection.repairs().quarantined().stream())
                .map(directory -> new Finding(
                        WARNING,
                        Topic.DATA,
                        member.name(),
                        "A repair quarantined data that may contain writes that the cluster does not have: " + directory
                                + ".",
                        "Check that the cluster has the keys that you expect. Then delete that directory."));
    }

    /** Returns whether the cluster would lose its quorum without this member. */
    private static boolean isNeeded(ClusterMembers roster, MemberState member) {
        return member.votes() && !member.info().learner() && roster.voting() == roster.quorum() && roster.working() > 0;
    }

    private static String keepRunning(ClusterMembers roster, MemberState member) {
        return isNeeded(roster, member) ? "Do not stop or restart it now: the quorum needs its vote. " : "";
    }

    private static Optional<Finding> condition(ClusterObservations facts, ClusterMembers roster, MemberState member) {
        var request = roster.repairs().stream()
                .flatMap(repairs -> Stream.ofNullable(repairs.reports().get(member.id())))
                .flatMap(report -> report.request().stream())
                .findFirst();
        if (request.isPresent()) {
            return Optional.of(approval(request.get(), member.detail()));
        }
        // A faulty link has its own finding.
        if (roster.hasFaultyLink(member.id(), ClusterMembers.leader(roster.observations()))
                || (member.works() && roster.hasFaultyLink(member.id()))) {
            return Optional.empty();
        }
        var failure = facts.failureOf(member.info());
        return switch (member.condition()) {
            case HEALTHY, CUT_OFF -> Optional.empty();
            case LAGGING ->
                about(
                        member,
                        WARNING,
                        Topic.LAG,
                        "Replication lag of more than a second",
                        "This is normal after a restart. Otherwise check its disk, CPU and network.");
            case CONNECTED -> connected(facts, roster, member);
            case LEADERLESS ->
                roster.hasLeader()
                        ? about(
                                member,
                                WARNING,
                                Topic.NETWORK,
                                "It has no leader, although other members have one",
                                "Check the network between it and its peers, and its log output.")
                        : Optional.empty();
            case STALLED ->
                about(
                        member,
                        WARNING,
                        Topic.MEMBER,
                        "It is running, but stalled",
                        "Check its disk, memory and log output. If this persists, restart it.");
            case CORRUPT ->
                about(
                        member,
                        CRITICAL,
                        Topic.DATA,
                        "Its data is corrupt",
                        isNeeded(roster, member)
                                ? keepRunning(roster, member) + "Bring the other members back first."
                                : roster.hasQuorum()
                                        ? (member.detail().matches("(?s).*(majority|CORRUPT alarm).*")
                                                        ? COMPARE + " If its data is wrong, stop it, "
                                                        : "Stop it, ")
                                                + replacement(member)
                                        : "Stop it, and keep its files. Then run 'doctor' again: without it, quorum may be lost.");
            case WAITING ->
                about(
                        member,
                        WARNING,
                        Topic.REPAIR,
                        "It needs a repair, and is waiting until that is safe",
                        roster.hasQuorum() && !isNeeded(roster, member)
                                ? "Normally it repairs itself within seconds. If it keeps waiting, fix what it is waiting for."
                                : keepRunning(roster, member)
                                        + "Bring the other members back: a repair requires a healthy quorum of them.");
            case REPAIRING ->
                about(
                        member,
                        WARNING,
                        Topic.REPAIR,
                        "It is being repaired"
                                + member.progress()
                                        .map(progress -> " (" + progress.text() + ")")
                                        .orElse(""),
                        "Wait, and do not stop another member until the repair has finished.");
            case FAILING ->
                about(
                        member,
                        CRITICAL,
                        Topic.REPAIR,
                        "A step of its repair keeps failing",
                        keepRunning(roster, member)
                                + "Fix the cause of this error; its log output has the details. The step is retried automatically.");
            case BACKOFF ->
                about(
                        member,
                        CRITICAL,
                        Topic.REPAIR,
                        "It was repaired too often, so the next repair is delayed",
                        "Its disk is probably failing: replace the disk, and start the member with an empty data"
                                + " directory.");
            case BLOCKED ->
                about(
                        member,
                        CRITICAL,
                        Topic.REPAIR,
                        "It cannot repair itself",
                        keepRunning(roster, member)
                                + "Check the volumes of all members. Fix the cause; see \"When a member needs an operator\" in docs/reference/self-repair.md.");
            case DOWN ->
                about(
                        member,
                        WARNING,
                        Topic.MEMBER,
                        failure.map(ClusterObservations.Failure::statement).orElse("Unreachable"),
                        failure.flatMap(ClusterObservations.Failure::advice)
                                        .orElse("Start it, or check its log output.")
                                + (roster.hasQuorum() ? " " + afterLoss(roster, member) : ""));
        };
    }

    private static Optional<Finding> connected(ClusterObservations facts, ClusterMembers roster, MemberState member) {
        // Its report to a peer shows that it works, but has no hash to compare.
        var report = roster.health().reports().get(member.id());
        if (facts.isHostLocal(member.info())
                && report != null
                && report.leader() != 0
                && facts.hashes().isEmpty()) {
            return Optional.empty();
        }
        return facts.failureOf(member.info())
                        .filter(failure -> !failure.queried())
                        .isPresent()
                ? about(
                        member,
                        Finding.Severity.NOTE,
                        Topic.ACCESS,
                        "Its peers can reach it, but it cannot be examined from here",
                        "Run 'kvorumctl doctor', which queries its client port.")
                : about(
                        member,
                        WARNING,
                        Topic.ACCESS,
                        "Its peers can reach it, but it is unreachable from here",
                        "Check its --advertise-client-urls, or specify a reachable address in --endpoints.");
    }

    private static String afterLoss(ClusterMembers roster, MemberState member) {
        return roster.repairs().stream().anyMatch(RepairStatus::enabled)
                ? "If its data is lost, start it anyway, and run 'repair approve " + member.name() + "'."
                : "If its data is lost, " + replacement(member);
    }

    private static String replacement(MemberState member) {
        return "run 'member remove " + Long.toHexString(member.id())
                + "' and 'member add', and start it with an empty data directory and the printed settings.";
    }

    private static Optional<Finding> about(
            MemberState member, Finding.Severity severity, Topic topic, String problem, String advice) {
        return Optional.of(
                new Finding(severity, topic, member.name(), FindingFormat.because(problem, member.detail()), advice));
    }
}
