// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.Corruption.Part;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerObservation;
import org.kvorum.support.CheckResult;

/**
 * Compares an intact WAL with the logs of the other members. Pure. It discards nothing: it blocks a member whose log
 * has diverged, and lets a blocked member run again when the disks of its own history are back.
 */
final class HistoryPolicy {
    private HistoryPolicy() {}

    /** Returns the next step; empty if the comparison gives no reason for one. */
    static Optional<RecoveryStep> decide(RecoveryInput facts) {
        var self = facts.self();
        var own = self.data().log();
        if (own.clusterId() == 0) {
            return Optional.empty();
        }
        for (var peer : facts.peers()) {
            // A store also differs from the majority if it is the correct result of another log.
            boolean isSource = self.is(Part.STORE) && peer.current() && peer.clusterId() == own.clusterId();
            var diverged = hasDiverged(own, facts.logs().get(peer.urls()), peer.current());
            var address = String.join(",", peer.urls());
            if (diverged.kind() == CheckResult.Kind.YES && (isSource || self.is(Part.ROLLBACK))) {
                return Optional.of(new RecoveryStep.SetFinding(new Corruption(
                        Part.HISTORY, "the committed log of this member differs from that of " + address)));
            }
            if (diverged.kind() == CheckResult.Kind.UNKNOWN && isSource) {
                return Optional.of(new RecoveryStep.Wait(
                        State.CORRUPT, "cannot compare the WAL with " + address + ": " + diverged.reason()));
            }
        }
        return (self.is(Part.HISTORY) || self.is(Part.ROLLBACK)) && mayResume(facts)
                ? Optional.of(new RecoveryStep.SetFinding(null))
                : Optional.empty();
    }

    /** A peer with a quorum has all committed entries of its history. That also decides logs without an overlap. */
    private static CheckResult hasDiverged(LogDigest own, @Nullable LogDigest other, boolean current) {
        return other == null
                ? CheckResult.unknown("no response")
                : CheckResult.of(own.hasDivergedFrom(other)
                        || (current && other.clusterId() == own.clusterId() && other.lastIndex() < own.commit()));
    }

    /**
     * This member may have forgotten entries that it has acknowledged. Its vote is safe nevertheless if all voters
     * respond, their logs belong to one history, and every quorum includes one that is most up-to-date.
     */
    private static boolean mayResume(RecoveryInput facts) {
        var own = facts.self().data().log();
        var voters = voters(facts.self().data().members());
        var others = new HashMap<LogDigest, PeerObservation>();
        for (var peer : facts.peers()) {
            var log = facts.logs().getOrDefault(peer.urls(), LogDigest.NONE);
            if (log.clusterId() == own.clusterId()) {
                others.put(log, peer);
            }
        }
        // The member list may have been rolled back too. Members that it lacks connect to this one.
        if (facts.waited().compareTo(PeerPoller.LISTENING) < 0
                || others.values().stream()
                        .anyMatch(peer ->
                                peer.list() != null && !voters(peer.members()).equals(voters))
                || facts.calls().stream()
                        .anyMatch(call -> call.clusterId() == own.clusterId()
                                && others.keySet().stream().noneMatch(log -> log.memberId() == call.from()))) {
            return false;
        }
        var logs = Stream.concat(Stream.of(own), others.keySet().stream()).toList();
        var ids = logs.stream().map(LogDigest::memberId).collect(Collectors.toSet());
        if (others.isEmpty()
                || ids.size() < logs.size()
                || !ids.containsAll(voters)
                || !logs.stream()
                        .allMatch(
                                log -> logs.stream().allMatch(other -> other.isBehind(log) || contains(other, log)))) {
            return false;
        }
        others.keySet().removeIf(log -> !voters.contains(log.memberId()));
        int quorum = MemberInfo.quorum(voters.size());
        if (facts.self().is(Part.ROLLBACK)
                && quorum
                        <= others.values().stream().filter(HistoryPolicy::votes).count()) {
            // The cluster does not need this member, so an operator can decide.
            return false;
        }
        Predicate<LogDigest> behind = log -> logs.stream().anyMatch(log::isBehind);
        // Blocked members decide at the same time, so those with a lower ID count as if they voted already.
        long othersBehind = others.entrySet().stream()
                .filter(other -> behind.test(other.getKey())
                        && (votes(other.getValue()) || other.getKey().memberId() < own.memberId()))
                .count();
        return !behind.test(own)
                || othersBehind + 1 < quorum
                || others.values().stream().anyMatch(PeerObservation::current);
    }

    /** Returns whether a log is seen to have the committed entries of another one. */
    private static boolean contains(LogDigest log, LogDigest part) {
        return !log.hasDivergedFrom(part)
                && Math.max(log.firstIndex(), part.firstIndex()) <= part.commit()
                && part.commit() <= log.lastIndex()
                && part.commit() < log.firstDifference(part);
    }

    private static boolean votes(PeerObservation peer) {
        return peer.report() == null || peer.list() != null || peer.report().term() != 0;
    }

    private static Set<Long> voters(List<MemberInfo> members) {
        return members.stream()
                .filter(member -> !member.learner())
                .map(MemberInfo::id)
                .collect(Collectors.toSet());
    }
}
