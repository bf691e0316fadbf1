// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.extension.WriteLatency;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;

/** Decides whether a slow leader transfers leadership, and to whom. */
final class SlowLeaderPolicy {
    /** The number of rounds in which the transfer target must have been faster. */
    static final int ROUNDS = 4;

    private static final Duration SLOW_FOR = Duration.ofSeconds(2);
    private static final int TIMES_FASTER = 4;
    private static final Duration COOLDOWN_MIN = Duration.ofSeconds(30);
    private static final Duration COOLDOWN_MAX = Duration.ofMinutes(32);

    private SlowLeaderPolicy() {}

    /**
     * Returns the fastest voter that was much faster in each round, and has kept up with the log; empty if the leader
     * stays. Members without a report do not report their latency.
     *
     * @param latency the latency of this member
     * @param rounds the latest rounds, the oldest first
     */
    static Optional<Long> successor(WriteLatency latency, List<ClusterSample> rounds) {
        if (latency.slowFor().compareTo(SLOW_FOR) < 0
                || rounds.size() < ROUNDS
                || !rounds.stream().allMatch(ClusterSample::isLeader)) {
            return Optional.empty();
        }
        var now = rounds.get(rounds.size() - 1);
        long committed = rounds.get(0).status().committedIndex();
        return now.voters().stream()
                .map(MemberInfo::id)
                .filter(id -> id != now.ownId() && isAvailable(now.reports().get(id), committed))
                .filter(id -> worstDelayMillis(id, rounds) <= latency.delay().toMillis() / TIMES_FASTER)
                .min(Comparator.comparingLong(id -> worstDelayMillis(id, rounds)));
    }

    private static boolean isAvailable(@Nullable RepairReport report, long committed) {
        return report != null
                && committed <= report.data().appliedIndex()
                && !report.maintenance().coolingDown();
    }

    private static long worstDelayMillis(long id, List<ClusterSample> rounds) {
        return rounds.stream()
                .mapToLong(round -> {
                    var report = round.reports().get(id);
                    return report != null && round.isHealthy(id)
                            ? report.maintenance().delayMillis()
                            : Long.MAX_VALUE;
                })
                .max()
                .orElseThrow();
    }

    /**
     * Returns how long a member that has transferred leadership is excluded as a transfer target. The time doubles with
     * each further transfer, so that a load that slows down every leader does not rotate the leadership forever.
     *
     * @param last its last cooldown; zero if it has had none
     * @param sinceLast the time since that one began
     */
    static Duration cooldown(Duration last, Duration sinceLast) {
        if (4 * last.toNanos() <= sinceLast.toNanos()) {
            return COOLDOWN_MIN;
        }
        return last.compareTo(COOLDOWN_MAX) < 0 ? last.plus(last) : COOLDOWN_MAX;
    }
}
