// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport.State;

/**
 * Decides whether an empty member may bootstrap its cluster. Pure.
 *
 * <p>An empty directory does not show whether it was always empty. But if no other initial member has an entry of a
 * leader, nothing was ever committed; and a vote that this member may have forgotten is in a term that one of them has
 * reached. So all of them must respond: a quorum of empty members could start a second history beside one that is down.
 *
 * <p>All volumes may be missing at the same time. So each bootstrap gets a cluster ID of its own, and never mixes with
 * the data on those volumes. The member with the first name chooses it, unless one without {@code --auto-repair}
 * already runs with the ID that etcd computes.
 *
 * <p>A member with {@code --restore-if-empty} is not blank until it has seen that the target has no backup, so nobody
 * bootstraps an empty cluster before that. If there is a backup, only the initial member with the first name restores
 * it. It starts alone, under a random cluster id, and the others join it as learners. So all have the state of one
 * restore.
 */
final class BootstrapPolicy {
    /** The time that the others get to see this member still empty. */
    private static final Duration LINGER = Duration.ofSeconds(2);

    private BootstrapPolicy() {}

    /** Returns the next step; empty if this member is not an initial member, or if the cluster has a history. */
    static Optional<RecoveryStep> decide(RecoveryInput facts) {
        if (facts.progress().phase() instanceof Phase.Bootstrapping agreed
                && facts.clusterIds().stream().allMatch(id -> id == agreed.clusterId())) {
            boolean awaited = facts.peers().stream().anyMatch(peer -> peer.reports(State.EMPTY));
            return Optional.of(
                    awaited && facts.progress().nanos() - agreed.sinceNanos() < LINGER.toNanos()
                            ? new RecoveryStep.Convince(agreed.term(), agreed.clusterId())
                            : new RecoveryStep.Start(new RecoveryOutcome.Bootstrap(agreed.term(), agreed.clusterId())));
        }
        if (facts.self().flags().joins()
                || !facts.peers().stream().allMatch(peer -> peer.isBlank() || peer.expectsRestore())) {
            return Optional.empty();
        }
        var initialMembers = facts.initialMembers();
        return Optional.of(
                initialMembers == null ? waitFor("looking for a running cluster") : among(initialMembers, facts));
    }

    private static RecoveryStep among(InitialCluster initialMembers, RecoveryInput facts) {
        var foreign = facts.clusterIds().stream()
                .filter(id -> !initialMembers.describes(id))
                .findFirst();
        if (foreign.isPresent()) {
            return waitFor("members of cluster " + Long.toHexString(foreign.get())
                    + " are running at these addresses, but --initial-cluster and --initial-cluster-token"
                    + " describe a different cluster");
        }
        var silent = new ArrayList<String>();
        for (var initialMember : initialMembers.members()) {
            if (!initialMember.name().equals(facts.self().name())
                    && facts.peerAt(initialMember.peerUrls()).isEmpty()) {
                silent.add(initialMember.name() + " (" + String.join(",", initialMember.peerUrls()) + ")");
            }
        }
        facts.calls().stream()
                .filter(call -> facts.peerAt(call.urls()).isEmpty())
                .filter(call ->
                        initialMembers.members().stream().noneMatch(initialMember -> initialMember.id() == call.from()))
                .forEach(call -> silent.add(String.join(",", call.urls())));
        if (!silent.isEmpty()) {
            return waitFor("a new cluster is bootstrapped only after all initial members have reported that they have"
                    + " no data; waiting for " + String.join(", ", new TreeSet<>(silent)));
        }
        return switch (facts.progress().backup()) {
            case UNKNOWN -> new RecoveryStep.FindBackup();
            case FOUND -> restore(initialMembers, facts);
            case NONE -> found(initialMembers, facts);
        };
    }

    private static RecoveryStep restore(InitialCluster initialMembers, RecoveryInput facts) {
        var first = first(initialMembers);
        if (!first.equals(facts.self().name())) {
            return waitFor("all initial members are empty, and a backup exists; waiting for " + first
                    + " to restore it, which requires --restore-if-empty and the same --backup-to on that member");
        }
        var bootstrap = addresses(facts, peer -> !peer.reports(State.EMPTY));
        return bootstrap.isEmpty()
                ? new RecoveryStep.Restore(initialMembers)
                : waitFor("there is a backup to restore, but " + bootstrap
                        + " is bootstrapping an empty cluster; stop it, and restart it with an empty data directory"
                        + " and --auto-repair");
    }

    private static String first(InitialCluster initialMembers) {
        return Collections.min(
                initialMembers.members().stream().map(MemberInfo::name).toList());
    }

    private static RecoveryStep found(InitialCluster initialMembers, RecoveryInput facts) {
        var expecting = addresses(facts, PeerObservation::expectsRestore);
        if (!expecting.isEmpty()) {
            return waitFor("not bootstrapping an empty cluster while a member with --restore-if-empty has a backup or"
                    + " cannot reach its backup target; see the log output of " + expecting);
        }
        var announced = facts.clusterIds();
        if (1 < announced.size()) {
            return waitFor(IdentityPolicy.conflict(facts).orElseThrow());
        }
        if (announced.isEmpty() && !first(initialMembers).equals(facts.self().name())) {
            return waitFor("all initial members are empty; waiting for " + first(initialMembers)
                    + " to choose the cluster ID, which requires the same --initial-cluster and"
                    + " --initial-cluster-state=new on that member");
        }
        long term = facts.peers().stream()
                .map(PeerObservation::report)
                .mapToLong(report -> report == null ? 1 : Math.max(1, report.term()))
                .max()
                .orElse(1);
        return new RecoveryStep.Convince(
                term,
                announced.isEmpty()
                        ? initialMembers.newClusterId(facts.progress().salt())
                        : announced.first());
    }

    private static String addresses(RecoveryInput facts, Predicate<PeerObservation> which) {
        return facts.peers().stream()
                .filter(which)
                .map(peer -> Collections.min(peer.urls()))
                .sorted()
                .collect(Collectors.joining(", "));
    }

    private static RecoveryStep waitFor(String reason) {
        return new RecoveryStep.Wait(State.EMPTY, reason);
    }
}
