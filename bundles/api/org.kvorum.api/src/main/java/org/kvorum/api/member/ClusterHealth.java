// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.MemberHealth.Link;
import org.kvorum.api.member.MemberHealth.Quality;

/**
 * The one view of a cluster's health, for {@code doctor}, the console, the metrics and the leader placement. Immutable.
 *
 * @param reports the current reports, by member ID. A member that is unreachable has none
 */
public record ClusterHealth(List<MemberInfo> members, Map<Long, MemberHealth> reports) {
    /** The search for the failure tolerance is exponential. With faulty links, it is exact for up to ten voters. */
    private static final int FAILURES_MAX = 4;

    /** Copies the collections. */
    public ClusterHealth {
        members = List.copyOf(members);
        reports = Collections.unmodifiableMap(new TreeMap<>(reports));
    }

    /**
     * Returns the link between two members: the worse of what its two ends have measured, unless the other end refutes
     * it.
     */
    public Link link(long one, long other) {
        var forth = measured(one, other);
        var back = measured(other, one);
        if (forth == null || back == null) {
            return Objects.requireNonNullElse(forth == null ? back : forth, Link.UNKNOWN);
        }
        boolean ascending = forth.quality().compareTo(back.quality()) < 0;
        var better = ascending ? forth : back;
        var worse = ascending ? back : forth;
        if (worse.quality() == Quality.DOWN) {
            // Raft works if only one end can connect, or if a peer URL is wrong.
            return better.quality().isFaulty() ? better : Link.UNKNOWN;
        }
        return better.quality() == Quality.LOSSY ? better : worse;
    }

    private @Nullable Link measured(long from, long to) {
        var report = reports.get(from);
        return report == null ? null : report.links().get(to);
    }

    /** Returns the IDs of the voters. */
    public List<Long> voters() {
        return members.stream()
                .filter(member -> !member.learner())
                .map(MemberInfo::id)
                .toList();
    }

    /** Returns the number of voters that a commit needs. */
    public int quorum() {
        return MemberInfo.quorum(voters().size());
    }

    /** Returns whether there is evidence that this leader cannot commit, even if it has no entries. */
    public boolean cannotCommit(long leader) {
        var report = reports.get(leader);
        return (report != null && report.progress().isCommitStalled())
                || !reachesQuorum(
                        leader, voters().stream().filter(id -> !isStalled(id)).toList(), Quality::isBroken);
    }

    private boolean isStalled(long id) {
        var report = reports.get(id);
        return report != null
                && report.priority() == MemberStatus.CANNOT_LEAD
                && 2 * report.progress().timeoutMillis() < report.progress().writeMillis();
    }

    /** Returns whether a member has a quorum over links without a known fault. */
    public boolean isWellConnected(long id) {
        return reachesQuorum(id, voters(), Quality::isFaulty);
    }

    /** Returns whether a member reports, has no fault, and keeps up with the log. */
    public boolean works(long id) {
        var report = reports.get(id);
        return report != null
                && report.priority() != MemberStatus.CANNOT_LEAD
                && !report.progress().isBehind();
    }

    /**
     * Returns how many more voters may fail, whichever they are, so that one of the rest still has a quorum over links
     * without a fault.
     *
     * @param works selects the members that count
     */
    public int failureTolerance(Predicate<Long> works) {
        var working = voters().stream().filter(works).toList();
        int tolerance = Math.max(0, working.size() - quorum());
        if (working.stream()
                .anyMatch(one -> working.stream()
                        .anyMatch(other -> link(one, other).quality().isFaulty()))) {
            tolerance = Math.min(tolerance, FAILURES_MAX);
            while (0 < tolerance && !survives(working, 0, tolerance)) {
                tolerance--;
            }
        }
        return tolerance;
    }

    /** Tries each choice of failures among the members from a position on. */
    private boolean survives(List<Long> rest, int from, int failures) {
        if (failures == 0) {
            return rest.stream().anyMatch(id -> reachesQuorum(id, rest, Quality::isFaulty));
        }
        return IntStream.range(from, rest.size()).allMatch(at -> {
            var fewer = new ArrayList<>(rest);
            fewer.remove(at);
            return survives(fewer, at, failures - 1);
        });
    }

    private boolean reachesQuorum(long id, List<Long> among, Predicate<Quality> unusable) {
        return quorum()
                <= among.stream()
                        .filter(other -> !unusable.test(link(id, other).quality()))
                        .count();
    }
}
