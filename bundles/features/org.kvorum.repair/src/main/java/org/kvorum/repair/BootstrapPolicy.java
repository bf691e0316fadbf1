// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerObservation;
import org.kvorum.api.transport.PeerUnavailableException;

/**
 * Decides how an empty member starts, with any flags. Pure.
 *
 * <p>An empty directory does not show whether it was always empty, and a member must not vote without the entries that
 * it has acknowledged. So it never takes an ID that a peer lists as started, and it waits for every peer that runs but
 * cannot tell yet. A peer that is down may still {@linkplain #isRefutedBy refute} the bootstrap later.
 *
 * <p>A member that may repair itself is repaired where another one is refused. A repair trusts the cluster ID, so each
 * bootstrap of such members gets an ID of its own, and all initial members must agree on it. The member with the first
 * name chooses it, unless a member without {@code --auto-repair} has the ID that etcd computes.
 *
 * <p>A member with {@code --restore-if-empty} is not blank until it has seen that the target has no backup, so nobody
 * bootstraps an empty cluster before that. If there is a backup, only the initial member with the first name restores
 * it. It starts alone, under a random cluster id, and the others join it as learners. So all have the state of one
 * restore.
 */
final class BootstrapPolicy {
    /** The time that the others get to see this member still empty. */
    private static final Duration LINGER = Duration.ofSeconds(2);

    /** How long a join waits for the first response, and for the others. A member that hangs must not prevent it. */
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration SLOW_PEER = Duration.ofSeconds(3);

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

    /** Returns the next step; empty if the member may repair itself, and that is its way into the cluster. */
    static Optional<RecoveryStep> decide(RecoveryInput facts) {
        var flags = facts.self().flags();
        var initial = facts.initialMembers();
        if (initial == null) {
            return flags.mayRepair() && (flags.joins() || hasHistory(facts.peers()))
                    ? Optional.empty()
                    : Optional.of(waitFor("looking for a running cluster"));
        }
        var policy = new BootstrapPolicy(facts, initial);
        return (flags.joins() ? policy.join() : policy.bootstrap())
                .filter(step -> !(flags.mayRepair() && step instanceof RecoveryStep.Refuse));
    }

    /**
     * Returns whether a peer of another history shows that a running cluster was bootstrapped by mistake: it has a
     * quorum, expects a member at this address, and has the same token. With another token, or beside a minority of the
     * old members, the cluster may have been rebuilt on purpose.
     *
     * @param running the ID and the current members of the own cluster
     * @param alone returns the cluster that a single member with these peer URLs and the own token would bootstrap
     */
    static boolean isRefutedBy(
            PeerObservation peer,
            InitialCluster running,
            List<String> urls,
            Function<List<String>, InitialCluster> alone) {
        var expected = Stream.concat(
                        peer.members().stream(),
                        Stream.ofNullable(peer.report())
                                .flatMap(report -> report.cluster().pendingReplacements().stream()))
                // An initial member that has never started is only a name in the flags of that cluster.
                .filter(member ->
                        PeerObservation.hasStarted(member) || member.name().isEmpty())
                .filter(member -> !Collections.disjoint(member.peerUrls(), urls))
                .findFirst();
        if (!peer.current() || expected.isEmpty()) {
            return false;
        }
        // After an upgrade by kubeadm, the flags of every member list only that member.
        return running.describes(peer.clusterId())
                || (running.members().stream().allMatch(member -> member.name()
                                .equals(expected.get().name()))
                        && peer.members().stream().anyMatch(member -> {
                            var first = alone.apply(member.peerUrls());
                            return first.describes(peer.clusterId())
                                    || first.members().get(0).id() == member.id();
                        }));
    }

    /** Returns whether a peer has data, but cannot say which members have started. */
    static boolean waitsWithData(PeerObservation peer) {
        return peer.list() == null && !peer.isBlank() && !peer.reports(State.EMPTY) && !peer.reports(State.BOOTSTRAP);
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
                        <= voters.size() / 2;
    }

    // ------------------------------------------------------------ --initial-cluster-state=existing

    /** {@code member add} is the operator's decision. It needs no quorum and no token. The errors are etcd's. */
    private Optional<RecoveryStep> join() {
        if (others.isEmpty()) {
            return refuse(
                    "could not retrieve cluster information from the given URLs: --initial-cluster lists only this"
                            + " member; to join an existing cluster it must also list that cluster's members, as printed by"
                            + " 'member add'");
        }
        var source = others.stream()
                .flatMap(member -> facts.peerAt(member.peerUrls()).stream())
                .filter(peer -> !peer.members().isEmpty())
                .min(Comparator.comparing(peer -> mismatch(peer).isPresent()))
                .orElse(null);
        if (others.stream().anyMatch(this::mayRun)
                && facts.waited().compareTo(source == null ? JOIN_TIMEOUT : SLOW_PEER) < 0) {
            return Optional.of(waitFor("waiting for the member lists of the other members"));
        }
        if (source == null) {
            return refuse("cannot fetch cluster info from peer urls: could not retrieve cluster information from the"
                    + " given URLs: none of the members in --initial-cluster is reachable at "
                    + others.stream()
                            .flatMap(member -> member.peerUrls().stream())
                            .collect(Collectors.joining(", ")));
        }
        var mismatch = mismatch(source);
        if (mismatch.isPresent()) {
            return refuse("error validating peerURLs: " + mismatch.get() + ". The running cluster consists of: "
                    + source.members().stream()
                            .map(member -> Long.toHexString(member.id()) + " "
                                    + (member.name().isEmpty() ? "(not started)" : member.name()) + "="
                                    + String.join(",", member.peerUrls()))
                            .collect(Collectors.joining("; ")));
        }
        var listed = listed(own, source).orElseThrow();
        // An initial member votes before the list shows its start. A repair can make sure that it has not.
        return flags.mayRepair() && !listed.name().isEmpty()
                ? Optional.empty()
                : refuseIfUsed(listed.id())
                        .or(() -> Optional.of(new RecoveryStep.Start(
                                new RecoveryOutcome.Join(listed.id(), source.clusterId(), source.members()))));
    }

    private Optional<String> mismatch(PeerObservation source) {
        if (source.members().size() != initial.members().size()) {
            return Optional.of("member count is unequal: --initial-cluster lists "
                    + initial.members().size() + ", the cluster has "
                    + source.members().size() + " (including added members; was 'member add' run?)");
        }
        return initial.members().stream()
                .filter(member -> listed(member, source).isEmpty())
                .findFirst()
                .map(member -> "unmatched member while checking PeerURLs: no member of the cluster has the peer URLs "
                        + String.join(",", member.peerUrls()) + " of " + member.name());
    }

    private static Optional<MemberInfo> listed(MemberInfo member, PeerObservation source) {
        return source.members().stream()
                .filter(known -> Set.copyOf(known.peerUrls()).equals(Set.copyOf(member.peerUrls())))
                .findFirst();
    }

    private Optional<RecoveryStep> refuseIfUsed(long id) {
        return peers.stream().noneMatch(peer -> peer.listsAsStarted(id))
                ? Optional.empty()
                : refuse("member " + Long.toHexString(id)
                        + " has already been bootstrapped: its cluster is running and lists it, but --data-dir"
                        + " contains no data for it; restore the directory, or remove the member, add it again and"
                        + " start it with --initial-cluster-state=existing");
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
        if (flags.mayRepair() && hasHistory(peers)) {
            return Optional.empty();
        }
        return refuseIfUsed(own.id())
                .or(() -> flags.mayRepair() ? withoutAgreement() : Optional.empty())
                .or(this::inDoubt)
                .or(() -> Optional.of(
                        switch (facts.progress().backup()) {
                            case UNKNOWN -> new RecoveryStep.FindBackup();
                            case FOUND -> restore();
                            case NONE -> begin();
                        }));
    }

    /** The result must not depend on how fast any process is. */
    private Optional<RecoveryStep> inDoubt() {
        var unsure = others.stream()
                .filter(member ->
                        facts.peerAt(member.peerUrls()).map(this::cannotTell).orElseGet(() -> mayRun(member)))
                .toList();
        return unsure.isEmpty()
                ? Optional.empty()
                : Optional.of(waitFor("cannot tell whether " + RecoveryPolicy.names(unsure.stream())
                        + " knows this empty member from an earlier start; start or repair that member, or, only if"
                        + " the cluster is new, stop it and its proxy"));
    }

    private boolean cannotTell(PeerObservation peer) {
        long clusterId = facts.logs().getOrDefault(peer.urls(), LogDigest.NONE).clusterId();
        return peer.list() != null
                ? peer.members().isEmpty()
                : waitsWithData(peer) && (clusterId == 0 || initial.describes(clusterId));
    }

    private boolean mayRun(MemberInfo member) {
        var failure = facts.failures().get(member.peerUrls());
        return failure != null && failure.kind() == PeerUnavailableException.Kind.UNKNOWN;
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
        if (!flags.mayRepair()) {
            return new RecoveryStep.Start(new RecoveryOutcome.Bootstrap(1, initial.clusterId()));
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

    private static Optional<RecoveryStep> refuse(String reason) {
        return Optional.of(new RecoveryStep.Refuse(reason));
    }

    private static RecoveryStep waitFor(String reason) {
        return new RecoveryStep.Wait(State.EMPTY, reason);
    }
}
