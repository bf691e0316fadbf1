// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.extension.SupervisedMember;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MaintenanceStatus;
import org.kvorum.api.member.MemberCluster;
import org.kvorum.api.member.MemberFault;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RepairApproval;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.member.StepProgress;
import org.kvorum.api.telemetry.Metrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs each maintenance task of a running member in turn. The reports of healthy members come with
 * {@link ClusterHealth}. It queries the others, such as a member that waits to start and has no probes, and all during
 * maintenance.
 */
final class Supervisor {
    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
    private static final Duration QUARANTINE_INTERVAL = Duration.ofSeconds(2);
    private static final Duration ROUND = Duration.ofMillis(500);

    /** The time for a response. A report is forgotten when the next request for it has failed. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final RepairContext context;
    private final SupervisedMember supervised;
    private final KvorumMember member;
    private final List<MaintenanceTask> tasks;
    private final Supplier<MaintenanceStatus> maintenance;
    private final Supplier<StepProgress> progress;
    private final BooleanSupplier confirmed;
    private final long token;
    private final MembersFile membersFile;
    private final Metrics.Gauge states;

    // These fields belong to the loop.
    private final Map<Long, RepairReport> others = new TreeMap<>();
    private final Set<Long> asked = new HashSet<>();

    private volatile Map<Long, RepairReport> reports = Map.of();
    private final Set<Long> approved = ConcurrentHashMap.newKeySet();
    private volatile List<String> quarantined = List.of();

    Supervisor(
            RepairContext context,
            SupervisedMember supervised,
            List<MaintenanceTask> tasks,
            Supplier<MaintenanceStatus> maintenance,
            Supplier<StepProgress> progress,
            BooleanSupplier confirmed,
            long token,
            MembersFile membersFile) {
        this.membersFile = membersFile;
        this.token = token;
        this.progress = progress;
        this.confirmed = confirmed;
        this.context = context;
        this.supervised = supervised;
        this.member = supervised.member();
        this.tasks = tasks;
        this.maintenance = maintenance;
        this.states = context.metrics()
                .gauge(
                        "kvorum_repair_member_state",
                        "Repair state of each member, as last reported to this member: 1 for the current state.",
                        "member",
                        "state");
    }

    void start() {
        supervised.loop().execute(this::listQuarantine);
        supervised.loop().schedule(ROUND, this::round);
    }

    /** Nothing is quarantined while the member runs, so this only waits for an operator to delete what there is. */
    private void listQuarantine() {
        try {
            quarantined = supervised.quarantined().stream().map(Path::toString).toList();
            if (quarantined.isEmpty()) {
                return;
            }
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("error", e).log("failed to list the quarantined data");
        }
        supervised.loop().schedule(QUARANTINE_INTERVAL, this::listQuarantine);
    }

    /** See {@link RepairStatus#quarantined}. Any thread. */
    List<String> quarantined() {
        return quarantined;
    }

    /** Returns the reports of the last round. Any thread. */
    Map<Long, RepairReport> reports() {
        return reports;
    }

    /** Returns the member list, also after the member has stopped. Any thread. */
    List<MemberInfo> members() {
        return member.cluster().members();
    }

    /** See {@link MemberCluster#approveRepair}. Any thread. */
    CompletableFuture<?> approve(RepairApproval approval) {
        return member.linearizableRead()
                .thenRunAsync(
                        () -> {
                            var request = reports.values().stream()
                                    .flatMap(report -> report.request().stream())
                                    .filter(each -> each.token() == approval.token())
                                    .filter(each -> approval.term() == member.term()
                                            && approval.revision()
                                                    <= member.status().revision())
                                    .findFirst()
                                    .orElseThrow(() -> new RequestException(ErrorCode.STALE_APPROVAL));
                            if (approved.add(request.token())) {
                                context.journal()
                                        .record(
                                                "approve",
                                                "an operator has approved the replacement of " + request.name());
                            }
                        },
                        supervised.loop());
    }

    /** Returns the report of this member. Any thread. */
    CompletableFuture<RepairReport> report() {
        var status = member.status();
        int initialMembers = member.cluster().members().size();
        // A member that was restored from a backup has keys without any entry of a leader.
        if (initialMembers == 0 || initialMembers < status.committedIndex() || 1 < status.revision()) {
            return CompletableFuture.completedFuture(report(status, false));
        }
        // The log of an initial member begins with one entry for each initial member.
        return member.diagnostics()
                .raft()
                .thenApply(raft -> report(member.status(), raft.lastIndex() <= initialMembers));
    }

    private RepairReport report(MemberStatus status, boolean blank) {
        // The revision was read after the index. If nothing later is committed even now, it belongs to that index.
        boolean exact = member.status().committedIndex() == status.appliedIndex();
        var membership = supervised.membership();
        var fault = member.fault();
        var state = RecoveryTask.isCatchingUp(context, supervised) ? State.REPAIRING : State.HEALTHY;
        return new RepairReport(
                status.memberId(),
                fault.map(found -> found.corrupt() ? State.CORRUPT : State.STALLED)
                        .orElse(state),
                fault.map(MemberFault::reason).orElse(state == State.REPAIRING ? "catching up as a learner" : ""),
                status.term(),
                blank,
                new RepairReport.Data(status.appliedIndex(), status.revision(), exact, status.dbSizeInUseBytes()),
                status.leader() == status.memberId(),
                confirmed.getAsBoolean(),
                new RepairReport.Cluster(
                        status.clusterId(),
                        token,
                        membership.pendingReplacements(),
                        membership.replacements(),
                        membership.forcedOut(),
                        approved),
                maintenance.get(),
                state == State.REPAIRING ? progress.get() : StepProgress.NONE,
                Optional.empty());
    }

    private void round() {
        supervised.loop().schedule(ROUND, this::round);
        var status = member.status();
        var members = member.cluster().members();
        var known = new TreeMap<Long, RepairReport>(Map.of(status.memberId(), report(status, false)));
        var connected = new HashSet<>(Set.of(status.memberId()));
        var health = member.diagnostics().health();
        // The order of defragmentations needs reports that are newer than those of the probes.
        boolean quiet = maintenance.get().equals(MaintenanceStatus.NONE)
                && SpaceUsage.alarmed(status).isEmpty();
        for (var other : members) {
            if (other.id() != status.memberId()) {
                Optional.ofNullable(health.reports().get(other.id()))
                        .flatMap(MemberHealth::repair)
                        .filter(report -> quiet && health.works(other.id()))
                        .ifPresentOrElse(report -> others.put(other.id(), report), () -> ask(other));
                Optional.ofNullable(others.get(other.id())).ifPresent(report -> known.put(other.id(), report));
                if (member.diagnostics().isConnected(other.id())) {
                    connected.add(other.id());
                }
            }
        }
        // No other peer connects to the address of a pending replacement. The member there may know no peer, and would
        // bootstrap a cluster.
        var all = new TreeMap<>(known);
        var absent = new ArrayList<>(supervised.membership().pendingReplacements());
        // A member of the file that has old data needs an approval to join.
        absent.addAll(membersFile.read().stream()
                .filter(each -> !MembersFile.has(members, each.peerUrls()) && !MembersFile.has(absent, each.peerUrls()))
                .toList());
        for (var pending : absent) {
            ask(pending);
            Optional.ofNullable(others.get(pending.id())).ifPresent(report -> all.put(pending.id(), report));
        }
        others.keySet().retainAll(all.keySet());
        show(reports, 0, all);
        show(all, 1, reports);
        reports = all;
        var working = connected.stream().filter(health::works).collect(Collectors.toSet());
        var now = new ClusterSample(context.nanos(), status, members, known, connected, working);
        // A new member first applies old lists, which say nothing about the cluster as it is.
        if (members.stream().anyMatch(each -> each.id() == status.memberId())) {
            tasks.forEach(task -> task.round(now));
        }
    }

    /** Does not delay the round: a member that does not respond must not delay the tasks. */
    private void ask(MemberInfo other) {
        if (asked.add(other.id())) {
            var _ = PeerQueries.of(
                            List.of(other),
                            one -> supervised
                                    .peers()
                                    .inspect(one.peerUrls(), TIMEOUT)
                                    .thenApply(Inspection::report))
                    .thenAcceptAsync(
                            responses -> {
                                asked.remove(other.id());
                                others.compute(other.id(), (id, old) -> responses.get(other));
                            },
                            supervised.loop());
        }
    }

    /** Sets the series of the states that are not in the other map. */
    private void show(Map<Long, RepairReport> these, int value, Map<Long, RepairReport> unless) {
        these.forEach((id, report) -> {
            var same = unless.get(id);
            if (same == null || same.effectiveState() != report.effectiveState()) {
                states.set(
                        value,
                        Long.toHexString(id),
                        report.effectiveState().name().toLowerCase(Locale.ROOT));
            }
        });
    }
}
