// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.member.Replacement;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerObservation;

/**
 * Decides the next step of a member that is empty or corrupt. Pure. Each decision follows from what the cluster shows
 * now, so a repair continues after a crash at any point.
 *
 * <p>The rules, with their reasons in docs/internals/decisions/0013:
 *
 * <ol>
 *   <li>The member must show that it belongs to the cluster: {@link IdentityPolicy}.
 *   <li>Intact data and a missing WAL need an operator: {@link IdentityPolicy#needsApproval}.
 *   <li>Nothing is changed unless a quorum of the voters, without this one, is healthy and has the same hash.
 *   <li>A member touches an id only if that quorum is connecting to this process under that id.
 *   <li>A member without its log takes only an id that has never started, and records its start first.
 *   <li>One member at a time, and with exponential backoff.
 * </ol>
 */
final class RecoveryPolicy {
    /** After this many new stores that did not let the member start, it is replaced instead. */
    private static final int VAIN_REBUILDS_MAX = 2;

    private static final String REPLACE = "stop it, move its data directory elsewhere, run 'member remove' and"
            + " 'member add', and start it with the settings that 'member add' prints";

    private final RecoveryInput facts;
    private final RecoveryInput.Self self;
    private final PeerObservation source;
    private final long clusterId;
    private final List<MemberInfo> members;

    /** The member of the list that has this address. */
    private final @Nullable MemberInfo own;

    private final RecoveryStep.HealthyQuorum healthyQuorum;

    private RecoveryPolicy(RecoveryInput facts, PeerObservation statusSource) {
        this.facts = facts;
        this.self = facts.self();
        this.source = statusSource;
        this.clusterId = statusSource.clusterId();
        this.members = statusSource.members();
        this.own = members.stream()
                .filter(member -> !Collections.disjoint(member.peerUrls(), self.urls()))
                .findFirst()
                .or(() -> members.stream()
                        .filter(member -> 0 < callers(member, members))
                        .findFirst())
                .orElse(null);
        var healthy = otherVoters().stream().filter(this::isHealthy).toList();
        long revision = healthy.stream()
                .flatMap(member -> reportOf(member).stream())
                .mapToLong(report -> report.data().revision())
                .min()
                .orElse(0);
        this.healthyQuorum = new RecoveryStep.HealthyQuorum(clusterId, healthy, MemberInfo.quorum(voters()), revision);
    }

    static RecoveryStep decide(RecoveryInput facts) {
        var corruption = facts.self().corruption();
        if (corruption == null && facts.self().data().clusterId() == 0) {
            var bootstrap = BootstrapPolicy.decide(facts);
            if (bootstrap.isPresent()) {
                return bootstrap.get();
            }
        }
        var conflict = IdentityPolicy.conflict(facts);
        if (conflict.isPresent()) {
            return blocked(conflict.get());
        }
        long dataCluster = facts.self().data().clusterId();
        boolean anyCluster = !facts.clusterIds().contains(dataCluster)
                || facts.self().is(Corruption.Part.IDENTITY)
                || facts.self().is(Corruption.Part.SECOND_CLUSTER);
        var statusSource = facts.peers().stream()
                .filter(peer -> !peer.members().isEmpty() && (anyCluster || dataCluster == peer.clusterId()))
                .max(Comparator.comparing(PeerObservation::current));
        if (statusSource.isPresent()) {
            return new RecoveryPolicy(facts, statusSource.get()).decide();
        }
        var initialMembers = facts.initialMembers();
        if (corruption != null
                && facts.self().mayBeAlone()
                && !corruption.part().isRecorded()
                && initialMembers != null
                && initialMembers.members().size() == 1
                && facts.calls().isEmpty()) {
            return new RecoveryStep.Refuse(corruption.finding()
                    + "; no other member is known from which to repair this one: start the other members, or"
                    + " restore a backup");
        }
        return waitFor(facts, "no other member is running; waiting for a healthy quorum");
    }

    private RecoveryStep decide() {
        var listed = own;
        if (listed == null) {
            return join();
        }
        var objection = IdentityPolicy.objection(facts, source, listed);
        if (objection.isPresent()) {
            return blocked(objection.get());
        }
        var state = self.data().state();
        boolean isOwnId = self.data().clusterId() == clusterId && self.data().memberId() == listed.id();
        if (isOwnId && isRemoved()) {
            return source.current()
                    ? blocked(
                            "one member reports that this member was removed, but others still list it; there may be"
                                    + " two clusters with one ID, as after --force-new-cluster. Stop the members of the wrong one")
                    : waitFor(facts, "waiting for a quorum to confirm the removal of this member");
        }
        if (isOwnId && self.data().keepsId() && state.vainRebuilds() < VAIN_REBUILDS_MAX) {
            // Only the leader can keep the entries that follow its database until this member requests them.
            var sender = agreeing()
                    .filter(member -> reportOf(member).isPresent())
                    .max(Comparator.comparing(
                            member -> reportOf(member).orElseThrow().leads()));
            if (sender.isPresent()
                    || state.vainRebuilds() == 0
                    || facts.progress().agreeing() == null) {
                return obstacle(listed, state.rebuilds(), false)
                        .orElseGet(() -> sender.<RecoveryStep>map(RecoveryStep.Fetch::new)
                                .orElseGet(RecoveryStep.Replay::new));
            }
        }
        if (facts.progress().phase().equals(new Phase.Announced(listed.id())) && PeerObservation.hasStarted(listed)) {
            return new RecoveryStep.Start(new RecoveryOutcome.Join(listed.id(), clusterId, members));
        }
        boolean used = isOwnId || PeerObservation.hasStarted(listed);
        if (!used && isNeededForQuorum(listed)) {
            return new RecoveryStep.Start(new RecoveryOutcome.Join(listed.id(), clusterId, members));
        }
        if (used || mayHaveAnOpenVote(listed)) {
            var backoff = used && !isApproved(listed) ? backoffOf(listed) : RepairBackoff.NONE;
            return withoutApproval(listed, true)
                    .or(() -> obstacle(listed, backoff, true))
                    .orElseGet(() -> leave(listed));
        }
        return withoutApproval(listed, false)
                .or(this::withoutQuorum)
                .or(() -> notCalled(listed))
                .orElseGet(() -> new RecoveryStep.Announce(healthyQuorum, listed.id()));
    }

    private boolean isRemoved() {
        return self.is(Corruption.Part.MEMBERSHIP);
    }

    /** Every step that quarantines a WAL or changes the membership passes this check. */
    private Optional<RecoveryStep> withoutApproval(@Nullable MemberInfo expected, boolean removes) {
        boolean empty = self.data().files() == RecoveryInput.Files.NONE;
        var command = facts.views(clusterId).findAny().isPresent()
                ? "run 'kvorumctl repair approve " + self.name() + "'"
                : REPLACE;
        return IdentityPolicy.needsApproval(facts, source, expected, removes)
                .filter(reason -> !isApproved(expected))
                .map(reason -> reason + "; nothing was changed. Check the volumes of all members" + bothSides())
                .map(reason -> withoutQuorum()
                        .map(step -> empty ? step : blocked(reason + "; " + ((RecoveryStep.Wait) step).reason()))
                        .orElse(new RecoveryStep.RequestApproval(
                                self.corruption() == null ? State.EMPTY : State.BLOCKED,
                                reason + ". To keep the running cluster and replace this member, " + command,
                                token(expected))));
    }

    /** An intact WAL may be the right one. */
    private String bothSides() {
        var mine = self.data().log();
        var theirs = facts.logs().getOrDefault(source.urls(), LogDigest.NONE);
        return !self.hasUnfitWal()
                ? ""
                : ". This member has log index " + mine.lastIndex() + " of cluster "
                        + Long.toHexString(mine.clusterId()) + "; " + names(otherVoters().stream()) + " run cluster "
                        + Long.toHexString(clusterId)
                        + (theirs.equals(LogDigest.NONE) ? "" : ", beyond log index " + theirs.commit())
                        + ". To keep the data of this member, stop the others and start it once with --force-new-cluster";
    }

    /** The member fetches the approval, because anyone may send requests to a peer port. */
    private boolean isApproved(@Nullable MemberInfo expected) {
        return members.stream()
                .filter(this::isHealthy)
                .flatMap(member -> reportOf(member).stream())
                .anyMatch(report -> report.cluster().approved().contains(token(expected)));
    }

    private long token(@Nullable MemberInfo expected) {
        return facts.progress().nonce() ^ clusterId ^ (expected == null ? 0 : expected.id());
    }

    private RecoveryStep leave(MemberInfo old) {
        return new RecoveryStep.Leave(healthyQuorum, old, successorOf(old));
    }

    private Replacement successorOf(MemberInfo old) {
        return new Replacement(isToVote(old), backoffOf(old).plus(facts.now()).repairs(), facts.now());
    }

    /**
     * Returns whether a candidate may still count a vote of this id. An initial member, which has its name from the
     * beginning, votes before the list shows its start. Only a member that follows a leader, or takes no part in Raft,
     * is certainly not a candidate.
     */
    private boolean mayHaveAnOpenVote(MemberInfo listed) {
        return !listed.name().isEmpty()
                && otherVoters().stream()
                        .anyMatch(other -> !isHealthy(other)
                                && facts.peerAt(other.peerUrls())
                                        .filter(peer -> peer.report() != null
                                                && peer.report().term() == 0)
                                        .isEmpty());
    }

    /**
     * The address is not in the list: the member has left to be replaced, is listed in the members file, or does not
     * belong to this cluster.
     */
    private RecoveryStep join() {
        var pendingReplacement = pendingReplacements()
                .filter(gone -> !Collections.disjoint(gone.peerUrls(), self.urls()))
                .findFirst();
        var state = self.data().state();
        // etcd members keep no pending replacement.
        var mark = pendingReplacement
                .map(this::successorOf)
                .or(() -> Optional.ofNullable(state.replacementPending() ? state.replacement() : null));
        if (mark.isEmpty() && !self.wanted()) {
            if (isRemoved() && source.current() && !IdentityPolicy.isForcedOut(facts, source)) {
                return new RecoveryStep.Start(new RecoveryOutcome.Removed());
            }
            var unlisted = "the cluster has no member at " + String.join(",", self.urls())
                    + "; to add one, run 'member add' or list it in --members-file";
            return IdentityPolicy.needsApproval(facts, source, null, false)
                    .map(reason -> blocked(reason + "; " + unlisted))
                    .or(this::withoutQuorum)
                    .orElseGet(() -> blocked(unlisted));
        }
        var urls = pendingReplacement.map(MemberInfo::peerUrls).orElse(self.urls());
        return IdentityPolicy.objection(facts, source, pendingReplacement.orElse(null))
                .map(RecoveryPolicy::blocked)
                .or(() -> withoutApproval(pendingReplacement.orElse(null), false))
                .or(() -> obstacle(null, RepairBackoff.NONE, true))
                .orElseGet(() -> new RecoveryStep.Add(
                        healthyQuorum,
                        urls.stream().sorted().toList(),
                        mark.orElse(new Replacement(true, 0, facts.now()))));
    }

    /**
     * Returns whether a member that was just added may start although the others are not a quorum without it, as when a
     * cluster grows from one voter to two. Every majority then includes the other voter, which remembers what this one
     * may have forgotten.
     */
    private boolean isNeededForQuorum(MemberInfo listed) {
        return self.corruption() == null && !listed.learner() && voters() == 2 && callers(listed, otherVoters()) == 1;
    }

    /** Returns the step that must come before any change; empty if there is none. */
    private Optional<RecoveryStep> obstacle(@Nullable MemberInfo listed, RepairBackoff backoff, boolean asLearner) {
        return withoutQuorum()
                .or(() -> listed == null ? Optional.empty() : notCalled(listed))
                .or(() -> delayed(backoff))
                .or(this::withoutSpace)
                .or(this::withoutTurn)
                .or(() -> asLearner ? withoutPlace() : Optional.empty())
                .or(this::withoutAgreement);
    }

    private Optional<RecoveryStep> withoutQuorum() {
        if (healthyQuorum.quorum() <= healthyQuorum.healthy().size()) {
            return Optional.empty();
        }
        var missing =
                otherVoters().stream().filter(member -> !healthyQuorum.healthy().contains(member));
        return waiting("a repair requires a quorum of " + healthyQuorum.quorum()
                + " healthy voters besides this member, but the cluster has "
                + healthyQuorum.healthy().size() + "; unhealthy or without a leader: " + names(missing));
    }

    private Optional<RecoveryStep> notCalled(MemberInfo listed) {
        return healthyQuorum.quorum() <= callers(listed, healthyQuorum.healthy())
                ? Optional.empty()
                : waiting("peers are not connecting to this process as member " + Long.toHexString(listed.id())
                        + "; if this persists, the member is running elsewhere, or peers cannot reach this process at "
                        + String.join(",", listed.peerUrls()));
    }

    private Optional<RecoveryStep> delayed(RepairBackoff backoff) {
        return !wantsTurn() && backoff.holdsBack(facts.now(), facts.waited())
                ? Optional.of(new RecoveryStep.Wait(
                        State.BACKOFF,
                        "this member was repaired " + backoff.repairs()
                                + " times in a row, so the next repair is delayed until "
                                + backoff.last().plus(backoff.pause()) + "; check its disk"))
                : Optional.empty();
    }

    private boolean wantsTurn() {
        var phase = facts.progress().phase();
        return phase instanceof Phase.Claiming || phase instanceof Phase.Repairing;
    }

    /** A transfer that cannot succeed would load its sender, and fill the disk that the WAL needs. */
    private Optional<RecoveryStep> withoutSpace() {
        long needed = healthyQuorum.healthy().stream()
                .flatMap(member -> reportOf(member).stream())
                .mapToLong(report -> report.data().sizeBytes())
                .max()
                .orElse(0);
        return wantsTurn() || needed <= self.data().freeBytes()
                ? Optional.empty()
                : Optional.of(blocked(
                        "a repair needs " + needed + " bytes of free space for a snapshot of another member, but only "
                                + self.data().freeBytes() + " are available; free some space, or enlarge the volume"));
    }

    /** Of two members that claim the next repair at the same time, the one with the higher address yields. */
    private Optional<RecoveryStep> withoutTurn() {
        var phase = facts.progress().phase();
        var rivals = facts.peers().stream()
                .filter(peer -> peer.reports(State.REPAIRING) && (own == null || !peer.isAt(own.peerUrls())))
                .map(peer -> Collections.min(peer.urls()))
                .sorted()
                .toList();
        if (phase instanceof Phase.Repairing || rivals.isEmpty()) {
            return Optional.empty();
        }
        return phase instanceof Phase.Claiming && Collections.min(self.urls()).compareTo(rivals.get(0)) < 0
                ? Optional.of(new RecoveryStep.Claim())
                : waitingFor(rivals.get(0));
    }

    private Optional<RecoveryStep> waitingFor(String url) {
        return waiting("only one member is repaired at a time; waiting for " + url);
    }

    private Stream<MemberInfo> pendingReplacements() {
        return facts.peers().stream()
                .filter(peer -> peer.current() && peer.clusterId() == clusterId)
                .flatMap(peer -> Stream.ofNullable(peer.report()))
                .flatMap(report -> report.cluster().pendingReplacements().stream());
    }

    private Optional<RecoveryStep> withoutPlace() {
        var learners = members.stream()
                .filter(member -> member.learner() && !member.equals(own))
                .toList();
        // A member in the middle of its replacement goes first, also if it has lost its claim in a restart.
        var midway = Stream.concat(
                        own != null && !own.learner() ? pendingReplacements() : Stream.empty(),
                        learners.stream().filter(this::isToVote).filter(member -> own == null || !own.learner()))
                .filter(member -> facts.peerAt(member.peerUrls()).isPresent())
                .findFirst();
        if (midway.isPresent()) {
            return waitingFor(midway.get().peerUrls().get(0));
        }
        return learners.size() < self.learnersMax()
                ? Optional.empty()
                : waiting("this member must join as a learner, but --max-learners is " + self.learnersMax()
                        + "; promote or remove " + names(learners.stream()) + ", or raise that flag on all members");
    }

    /** A new member gets a copy of the data. A copy of wrong data would outvote the right one. */
    private Optional<RecoveryStep> withoutAgreement() {
        if (facts.progress().agreeing() != null && agreeing().count() < healthyQuorum.quorum()) {
            return waiting("hash mismatch: no majority of the members has the same hash: "
                    + names(healthyQuorum.healthy().stream()));
        }
        if (!wantsTurn()) {
            return Optional.of(new RecoveryStep.Claim());
        }
        return agreeing().count() < healthyQuorum.quorum()
                ? Optional.of(new RecoveryStep.Compare(healthyQuorum))
                : Optional.empty();
    }

    /** Returns the members that this one has found to agree, or else those that have found it themselves. */
    private Stream<MemberInfo> agreeing() {
        var ids = facts.progress().agreeing();
        return healthyQuorum.healthy().stream()
                .filter(member -> ids == null
                        ? reportOf(member).filter(RepairReport::confirmed).isPresent()
                        : ids.contains(member.id()));
    }

    private boolean isHealthy(MemberInfo member) {
        return facts.peerAt(member.peerUrls())
                        .filter(peer -> peer.current() && peer.clusterId() == clusterId)
                        .isPresent()
                && reportOf(member)
                        .map(report -> report.state() == State.HEALTHY && report.memberId() == member.id())
                        .orElse(true);
    }

    private Optional<RepairReport> reportOf(MemberInfo member) {
        return facts.peerAt(member.peerUrls()).map(PeerObservation::report);
    }

    /** Returns how many of the members have tried to reach one under this address. */
    private long callers(MemberInfo called, List<MemberInfo> among) {
        return among.stream()
                .filter(member -> facts.calls().stream()
                        .anyMatch(call -> call.clusterId() == clusterId
                                && call.from() == member.id()
                                && call.to() == called.id()))
                .count();
    }

    /** etcd members keep no marks; the state file has that of this member, unless its disk was lost. */
    private Optional<Replacement> markOf(MemberInfo member) {
        var state = self.data().state();
        return facts.views(clusterId)
                .flatMap(view -> Stream.ofNullable(view.replacements().get(member.id())))
                .findFirst()
                .or(() -> Optional.ofNullable(state.replacement())
                        .filter(mark ->
                                member.equals(own) && (state.replacementPending() || state.memberId() == member.id())));
    }

    /** Returns whether a member has a vote, or is on its way to one. */
    private boolean isToVote(MemberInfo member) {
        return !member.learner() || markOf(member).filter(Replacement::voter).isPresent();
    }

    private RepairBackoff backoffOf(MemberInfo member) {
        return markOf(member)
                .map(mark -> new RepairBackoff(mark.repairs(), mark.time()))
                .orElse(RepairBackoff.NONE);
    }

    private int voters() {
        return (int) members.stream().filter(member -> !member.learner()).count();
    }

    private List<MemberInfo> otherVoters() {
        return members.stream()
                .filter(member -> !member.learner() && !member.equals(own))
                .toList();
    }

    static String names(Stream<MemberInfo> members) {
        var names = members.map(member -> member.label()).sorted().toList();
        return names.isEmpty() ? "none" : String.join(", ", names);
    }

    private static RecoveryStep blocked(String reason) {
        return new RecoveryStep.Wait(State.BLOCKED, reason);
    }

    private Optional<RecoveryStep> waiting(String reason) {
        return Optional.of(waitFor(facts, reason));
    }

    private static RecoveryStep waitFor(RecoveryInput facts, String reason) {
        return facts.self().hasUnfitWal()
                ? blocked(reason)
                : new RecoveryStep.Wait(facts.self().corruption() == null ? State.EMPTY : State.CORRUPT, reason);
    }
}
