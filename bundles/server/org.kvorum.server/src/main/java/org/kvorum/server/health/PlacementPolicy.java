// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.health;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberHealth.Quality;
import org.kvorum.api.member.MemberStatus;

/**
 * Decides which voters would be better leaders: first by connectivity and progress, then by speed, then by priority.
 * Pure. Whatever is unknown counts for the leader and against the candidate, so missing evidence moves nothing.
 */
record PlacementPolicy(ClusterHealth view, MemberHealth leader) {
    private static final long SLOW_MILLIS = 100;
    private static final int TIMES_FASTER = 4;

    /** The costs of faulty links to voters. A broken one outweighs any number of lossy ones. */
    private static final long BROKEN = 1 << 10;

    private static final long LOSSY = 1;

    enum Reason {
        CONNECTIVITY,
        /** The leader reaches the same members, but over lossy links. Its own traffic may be the cause. */
        LOSS,
        SPEED,
        PRIORITY
    }

    record Transfer(long to, Reason reason) {}

    /** Returns the transfers that would improve the cluster, the best first. */
    List<Transfer> transfers() {
        return candidates()
                .sorted(ranking().thenComparingLong(each -> -each.progress().lastIndex()))
                .flatMap(each -> reason(each).map(reason -> new Transfer(each.memberId(), reason)).stream())
                .toList();
    }

    /** Returns the equally good voters to try first when the leader is stopping, stalled or corrupt. */
    Set<Long> successors() {
        var best = candidates().min(ranking());
        return candidates()
                .filter(each -> ranking().compare(each, best.orElseThrow()) == 0)
                .map(MemberHealth::memberId)
                .collect(Collectors.toSet());
    }

    private Stream<MemberHealth> candidates() {
        return view.voters().stream()
                .filter(id -> id != leader.memberId() && !view.cannotCommit(id))
                .flatMap(id -> Stream.ofNullable(view.reports().get(id)))
                .filter(each -> each.priority() != MemberStatus.CANNOT_LEAD)
                .filter(each -> !each.isMeasured() || (each.leader() == leader.memberId() && keepsUp(each)));
    }

    /** A lag behind a faulty link ends when the member leads. */
    private boolean keepsUp(MemberHealth member) {
        var progress = member.progress();
        return progress.writeMillis() < progress.timeoutMillis()
                && (progress.lagMillis() < progress.timeoutMillis()
                        || quality(leader, member.memberId()).isFaulty());
    }

    private Comparator<MemberHealth> ranking() {
        return Comparator.<MemberHealth>comparingLong(each -> cost(each, each, Set.of()))
                .thenComparing(each -> each.deferring() || SLOW_MILLIS <= latencyMillis(each))
                .thenComparing(Comparator.comparingLong(MemberHealth::priority).reversed());
    }

    private Optional<Reason> reason(MemberHealth candidate) {
        if (view.isWellConnected(leader.memberId()) && !view.isWellConnected(candidate.memberId())) {
            return Optional.empty();
        }
        long ofLeader = cost(leader, candidate, Set.of());
        // A lossy link is too close to a broken one to replace a leader that commits.
        long atWorst = cost(
                candidate,
                leader,
                view.isWellConnected(leader.memberId())
                        ? Set.of(Quality.UNKNOWN, Quality.UNSTABLE, Quality.LOSSY)
                        : Set.of(Quality.UNKNOWN, Quality.UNSTABLE));
        boolean measured = leader.isMeasured() && candidate.isMeasured();
        if (measured && atWorst < ofLeader) {
            return Optional.of(atWorst / BROKEN < ofLeader / BROKEN ? Reason.CONNECTIVITY : Reason.LOSS);
        }
        long ofCandidate = cost(candidate, leader, candidate.isMeasured() ? Set.of(Quality.UNKNOWN) : Set.of());
        if (ofLeader < ofCandidate
                || candidate.deferring()
                || quality(leader, candidate.memberId()).isFaulty()) {
            return Optional.empty();
        }
        if (measured && isMuchSlower(sustainedLatencyMillis(), latencyMillis(candidate))) {
            return Optional.of(Reason.SPEED);
        }
        return leader.priority() < candidate.priority() && !isNearlySlow(candidate)
                ? Optional.of(Reason.PRIORITY)
                : Optional.empty();
    }

    /** Has a margin, so that a member near the limit does not take and lose the leadership in turn. */
    private boolean isNearlySlow(MemberHealth member) {
        return member.isMeasured()
                && Stream.concat(Stream.of(leader), candidates())
                        .anyMatch(other -> other.isMeasured()
                                && isMuchSlower(latencyMillis(member) * 5 / 4, latencyMillis(other)));
    }

    private static boolean isMuchSlower(long millis, long otherMillis) {
        return SLOW_MILLIS <= millis && TIMES_FASTER * otherMillis <= millis;
    }

    /**
     * Sums up the faults of a member's links, except the one to its rival, which is the same for both. A doubted
     * quality counts as the fault that it may hide.
     */
    private long cost(MemberHealth member, MemberHealth rival, Set<Quality> doubted) {
        long cost = 0;
        for (var other : view.members()) {
            if (!other.learner() && other.id() != member.memberId() && other.id() != rival.memberId()) {
                var quality = quality(member, other.id());
                if (quality.isBroken() || (doubted.contains(quality) && quality != Quality.UNSTABLE)) {
                    cost += BROKEN;
                } else if (quality == Quality.LOSSY || doubted.contains(quality)) {
                    cost += LOSSY;
                }
            }
        }
        return cost;
    }

    private Quality quality(MemberHealth from, long to) {
        return view.link(from.memberId(), to).quality();
    }

    /** Estimates the latency of a write with this member as the leader. */
    long latencyMillis(MemberHealth member) {
        return Math.max(member.progress().writeMillis(), roundTripMillis(member));
    }

    /** A single slow batch does not make the leader slow. */
    private long sustainedLatencyMillis() {
        var progress = leader.progress();
        return progress.timeoutMillis() * 3 / 2 <= progress.slowMillis()
                ? latencyMillis(leader)
                : roundTripMillis(leader);
    }

    /** Returns the round-trip time to the nearest quorum, among the members with which it is measured. */
    private long roundTripMillis(MemberHealth member) {
        return view.voters().stream()
                .filter(id -> Stream.ofNullable(view.reports().get(id)).anyMatch(MemberHealth::isMeasured))
                .map(id -> view.link(member.memberId(), id))
                .filter(link -> !link.quality().isBroken())
                .mapToLong(MemberHealth.Link::roundTripMillis)
                .sorted()
                .skip(view.quorum() - 1L)
                .findFirst()
                .orElse(0);
    }
}
