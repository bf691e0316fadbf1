// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.transport.PeerObservation;

/**
 * Decides whether an empty member starts without a repair. Pure.
 *
 * <p>A repair trusts the cluster ID, so each bootstrap gets an ID of its own, and all initial members must report that
 * they are empty and agree on it. The member with the first name chooses it, unless a member without
 * {@code --auto-repair} has the ID that etcd computes.
 *
 * <p>A member with {@code --restore-if-empty} is not blank until it has seen that the target has no backup, so nobody
 * bootstraps an empty cluster before that. If there is a backup, only the initial member with the first name restores
 * it. It starts alone, under a random cluster id, and the others join it as learners. So all have the state of one
 * restore.
 */
final class BootstrapPolicy {
    /** The time that the others get to see this member still empty. */
    private static final Duration LINGER = Duration.ofSeconds(2);

    private final RecoveryInput facts;
    private final Flags flags;
    private final InitialCluster initial;
    private final MemberInfo own;

    // These leave out the leftovers of other clusters.
    private final List<MemberInfo> others;
    private final List<PeerObservation> peers;
    private final SortedSet<Long> clusterIds;

    private BootstrapPolicy(RecoveryInput facts, InitialCluster initial) {
        this.facts = facts;
        this.flags = facts.self().flags();
        this.initial = initial;
        this.own = initial.members().stream()
                .filter(member -> member.name().equals(facts.self().name()))
                .findFirst()
                .orElseThrow();
        this.others = initial.members().stream()
                .filter(member -> !member.equals(own)
                        && facts.peerAt(member.peerUrls())
                                .filter(this::isLeftover)
                                .isEmpty())
                .toList();
        this.peers = facts.peers().stream().filter(peer -> !isLeftover(peer)).toList();
        this.clusterIds = facts.clusterIds();
        facts.peers().stream().filter(this::isLeftover).forEach(peer -> clusterIds.remove(peer.clusterId()));
    }

    /** Returns the next step; empty if a repair is the member's way into the cluster. */
    static Optional<RecoveryStep> decide(RecoveryInput facts) {
        var flags = facts.self().flags();
        var initial = facts.initialMembers();
        if (initial == null) {
            return flags.joins() || hasHistory(facts.peers())
                    ? Optional.empty()
                    : Optional.of(waitFor("looking for a running cluster"));
        }
        var policy = new BootstrapPolicy(facts, initial);
        return flags.joins() ? policy.join() : policy.bootstrap();
    }

    private static boolean hasHistory(List<PeerObservation> peers) {
        return !peers.stream().allMatch(peer -> peer.isBlank() || peer.expectsRestore());
    }

    /**
     * Returns whether a peer belongs to a minority of a cluster that the operator has replaced: the flags have a new
     * token, or a new list of members without it.
     */
    private boolean isLeftover(PeerObservation peer) {
        var voters = peer.members().stream().filter(member -> !member.learner()).toList();
        boolean named = MembersFile.has(initial.members(), peer.urls())
                || !facts.self().listed().isEmpty();
        return (!named || (flags.hasToken() && !IdentityPolicy.hasSameToken(facts, peer, initial.members())))
                && !flags.joins()
                && facts.progress().backup() == RecoveryInput.Backup.NONE
                && !voters.isEmpty()
                && !peer.isBlank()
                && !peer.current()
                && !initial.describes(peer.clusterId())
                && facts.peers().stream()
                                .filter(each -> each.clusterId() == peer.clusterId())
                                .count()
                        < MemberInfo.quorum(voters.size());
    }

    // ------------------------------------------------------------ --initial-cluster-state=existing

    /** {@code member add} is the operator's decision. It needs no repair, and so no quorum and no token. */
    private Optional<RecoveryStep> join() {
        return others.stream()
                .flatMap(member -> facts.peerAt(member.peerUrls()).stream())
                .filter(peer -> peer.members().size() == initial.members().size())
                .flatMap(peer -> peer.members().stream())
                .filter(listed -> listed.name().isEmpty() && !Collections.disjoint(listed.peerUrls(), own.peerUrls()))
                .filter(listed -> peers.stream().noneMatch(peer -> peer.listsAsStarted(listed.id())))
                .findFirst()
                .map(added -> new RecoveryStep.Start(new RecoveryOutcome.AsConfigured()));
    }

    // ------------------------------------------------------------ --initial-cluster-state=new

    private Optional<RecoveryStep> bootstrap() {
        if (facts.progress().phase() instanceof Phase.Bootstrapping agreed
                && clusterIds.stream().allMatch(id -> id == agreed.clusterId())) {
            boolean awaited = peers.stream().anyMatch(peer -> peer.reports(State.EMPTY));
            return Optional.of(
                    awaited && facts.progress().nanos() - agreed.sinceNanos() < LINGER.toNanos()
                            ? new RecoveryStep.Convince(agreed.term(), agreed.clusterId())
                            : new RecoveryStep.Start(new RecoveryOutcome.Bootstrap(agreed.term(), agreed.clusterId())));
        }
        if (hasHistory(peers)) {
            return Optional.empty();
        }
        return withoutAgreement()
                .or(() -> Optional.of(
                        switch (facts.progress().backup()) {
                            case UNKNOWN -> new RecoveryStep.FindBackup();
                            case FOUND -> restore();
                            case NONE -> begin();
                        }));
    }

    /**
     * If no other initial member has an entry of a leader, nothing was ever committed; and a vote that this member may
     * have forgotten is in a term that one of them has reached.
     */
    private Optional<RecoveryStep> withoutAgreement() {
        var foreign = clusterIds.stream().filter(id -> !initial.describes(id)).findFirst();
        if (foreign.isPresent()) {
            return Optional.of(waitFor("members of cluster " + Long.toHexString(foreign.get())
                    + " are running at these addresses, but --initial-cluster and --initial-cluster-token"
                    + " describe a different cluster"));
        }
        var silent = new TreeSet<String>();
        others.stream()
                .filter(member -> facts.peerAt(member.peerUrls()).isEmpty())
                .forEach(member -> silent.add(member.name() + " (" + String.join(",", member.peerUrls()) + ")"));
        facts.calls().stream()
                .filter(call -> facts.peerAt(call.urls()).isEmpty())
                .filter(call -> initial.members().stream().noneMatch(member -> member.id() == call.from()))
                .forEach(call -> silent.add(String.join(",", call.urls())));
        return silent.isEmpty()
                ? Optional.empty()
                : Optional.of(waitFor("a new cluster is bootstrapped only after all initial members have reported that"
                        + " they have no data; waiting for " + String.join(", ", silent)));
    }

    private RecoveryStep restore() {
        if (!first().equals(own.name())) {
            return waitFor("all initial members are empty, and a backup exists; waiting for " + first()
                    + " to restore it, which requires --restore-if-empty and the same --backup-to on that member");
        }
        var bootstrap = addresses(peer -> !peer.reports(State.EMPTY));
        return bootstrap.isEmpty()
                ? new RecoveryStep.Restore(initial)
                : waitFor("there is a backup to restore, but " + bootstrap
                        + " is bootstrapping an empty cluster; stop it, and restart it with an empty data directory"
                        + " and --auto-repair");
    }

    private RecoveryStep begin() {
        var expecting = addresses(PeerObservation::expectsRestore);
        if (!expecting.isEmpty()) {
            return waitFor("not bootstrapping an empty cluster while a member with --restore-if-empty has a backup or"
                    + " cannot reach its backup target; see the log output of " + expecting);
        }
        if (1 < clusterIds.size()) {
            return waitFor(IdentityPolicy.conflict(facts).orElseThrow());
        }
        if (clusterIds.isEmpty() && !first().equals(own.name())) {
            return waitFor("all initial members are empty; waiting for " + first()
                    + " to choose the cluster ID, which requires the same --initial-cluster and"
                    + " --initial-cluster-state=new on that member");
        }
        long term = peers.stream()
                .map(PeerObservation::report)
                .mapToLong(report -> report == null ? 1 : report.term())
                .reduce(1, Math::max);
        return new RecoveryStep.Convince(
                term,
                clusterIds.isEmpty() ? initial.newClusterId(facts.progress().salt()) : clusterIds.first());
    }

    /** DNS discovery gives the others different names on each member. */
    private String first() {
        return Stream.concat(Stream.of(own), others.stream())
                .min(Comparator.comparing(
                        member -> flags.discovers() ? Collections.min(member.peerUrls()) : member.name()))
                .orElseThrow()
                .name();
    }

    private String addresses(Predicate<PeerObservation> which) {
        return peers.stream()
                .filter(which)
                .map(peer -> Collections.min(peer.urls()))
                .sorted()
                .collect(Collectors.joining(", "));
    }

    private static RecoveryStep waitFor(String reason) {
        return new RecoveryStep.Wait(State.EMPTY, reason);
    }
}
