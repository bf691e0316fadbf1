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
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.repair.Recovered;

/**
 * Decides whether an empty member may found its cluster. Pure.
 *
 * <p>An empty directory does not show whether it was always empty. But if no other founder has an entry of a leader,
 * nothing was ever committed; and a vote that this member may have forgotten is in a term that one of them has reached.
 * So all of them must answer: a majority of empty members could start a second history beside one that is down.
 *
 * <p>All volumes may be missing at once. So each bootstrap gets a cluster ID of its own, and never mixes with the data
 * on those volumes. The member with the first name chooses it, unless one without {@code --auto-repair} already runs
 * with the ID that etcd computes.
 *
 * <p>A member with {@code --restore-if-empty} is not blank until it has seen that the target has no backup, so nobody
 * founds an empty cluster before that. If there is a backup, only the founder with the first name restores it. It
 * starts alone, under a random cluster id, and the others join it as learners. So all have the state of one restore.
 */
final class FoundingPolicy {
    /** The time that the others get to see this member still empty. */
    private static final Duration LINGER = Duration.ofSeconds(2);

    private FoundingPolicy() {}

    /** Returns the next step; empty if this member is no founder, or if the cluster has a history. */
    static Optional<Step> decide(Facts facts) {
        if (facts.progress().phase() instanceof Phase.Bootstrapping agreed
                && facts.clusterIds().stream().allMatch(id -> id == agreed.clusterId())) {
            boolean awaited = facts.peers().stream().anyMatch(peer -> peer.reports(State.EMPTY));
            return Optional.of(
                    awaited && facts.progress().nanos() - agreed.sinceNanos() < LINGER.toNanos()
                            ? new Step.Convince(agreed.term(), agreed.clusterId())
                            : new Step.Start(new Recovered.Found(agreed.term(), agreed.clusterId())));
        }
        if (facts.self().flags().joins()
                || !facts.peers().stream().allMatch(peer -> peer.isBlank() || peer.expectsRestore())) {
            return Optional.empty();
        }
        var founders = facts.founders();
        return Optional.of(founders == null ? waitFor("looking for a running cluster") : among(founders, facts));
    }

    private static Step among(InitialCluster founders, Facts facts) {
        var foreign = facts.clusterIds().stream()
                .filter(id -> !founders.describes(id))
                .findFirst();
        if (foreign.isPresent()) {
            return waitFor("members of the cluster " + Long.toHexString(foreign.get())
                    + " use these addresses; --initial-cluster and --initial-cluster-token describe another cluster");
        }
        var silent = new ArrayList<String>();
        for (var founder : founders.members()) {
            if (!founder.name().equals(facts.self().name())
                    && facts.peerAt(founder.peerUrls()).isEmpty()) {
                silent.add(founder.name() + " (" + String.join(",", founder.peerUrls()) + ")");
            }
        }
        facts.calls().stream()
                .filter(call -> facts.peerAt(call.urls()).isEmpty())
                .filter(call -> founders.members().stream().noneMatch(founder -> founder.id() == call.from()))
                .forEach(call -> silent.add(String.join(",", call.urls())));
        if (!silent.isEmpty()) {
            return waitFor("a new cluster begins only when all founders have said that they have no data; waiting for "
                    + String.join(", ", new TreeSet<>(silent)));
        }
        return switch (facts.progress().backup()) {
            case UNKNOWN -> new Step.FindBackup();
            case FOUND -> restore(founders, facts);
            case NONE -> found(founders, facts);
        };
    }

    private static Step restore(InitialCluster founders, Facts facts) {
        var first = first(founders);
        if (!first.equals(facts.self().name())) {
            return waitFor("all founders are empty, and there is a backup; waiting until " + first
                    + " has restored it, for which that member needs --restore-if-empty and the same --backup-to");
        }
        var founding = addresses(facts, peer -> !peer.reports(State.EMPTY));
        return founding.isEmpty()
                ? new Step.Restore(founders)
                : waitFor("there is a backup to restore, but an empty cluster is being founded by " + founding
                        + "; stop that, and start again with an empty directory and --auto-repair");
    }

    private static String first(InitialCluster founders) {
        return Collections.min(founders.members().stream().map(MemberInfo::name).toList());
    }

    private static Step found(InitialCluster founders, Facts facts) {
        var expecting = addresses(facts, Peer::expectsRestore);
        if (!expecting.isEmpty()) {
            return waitFor("no empty cluster begins while a member with --restore-if-empty has a backup, or cannot"
                    + " reach its target; see the log of " + expecting);
        }
        var announced = facts.clusterIds();
        if (1 < announced.size()) {
            return waitFor(IdentityPolicy.conflict(facts).orElseThrow());
        }
        if (announced.isEmpty() && !first(founders).equals(facts.self().name())) {
            return waitFor(
                    "all initial members are empty; waiting until " + first(founders)
                            + " chooses the cluster ID, for which that member needs the same --initial-cluster, and --initial-cluster-state=new");
        }
        long term = facts.peers().stream()
                .map(Peer::report)
                .mapToLong(report -> report == null ? 1 : Math.max(1, report.term()))
                .max()
                .orElse(1);
        return new Step.Convince(
                term,
                announced.isEmpty() ? founders.newClusterId(facts.progress().salt()) : announced.first());
    }

    private static String addresses(Facts facts, Predicate<Peer> which) {
        return facts.peers().stream()
                .filter(which)
                .map(peer -> Collections.min(peer.urls()))
                .sorted()
                .collect(Collectors.joining(", "));
    }

    private static Step waitFor(String reason) {
        return new Step.Wait(State.EMPTY, reason);
    }
}
