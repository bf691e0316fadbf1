// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.kvorum.api.member.MaintenanceStatus.Defragmentation;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;

/**
 * Decides when a member has space again after its alarm {@code NOSPACE}, and who clears which alarm. Immutable.
 *
 * @param requestBytesMax the size of the largest request
 * @param leastLeft the least free space below the quota since the alarm was raised; {@link Long#MAX_VALUE} without an
 *     alarm
 * @param tightNanos when the member last had no alarm, or too little free space
 * @param alarmNanos when it last had the alarm
 * @param relapses how often in a row the alarm has soon come back
 */
record SpaceAlarmPolicy(long requestBytesMax, long leastLeft, long tightNanos, long alarmNanos, int relapses) {
    /** The margin is this part of a limit. */
    private static final int MARGIN_DIVISOR = 20;

    /** The space must last this long; twice as long after each relapse, up to about a minute. */
    private static final Duration STEADY = Duration.ofSeconds(1);

    private static final int DOUBLINGS_MAX = 6;
    private static final Duration RELAPSE = Duration.ofMinutes(1);

    /** Returns the policy of a member that has just started. */
    static SpaceAlarmPolicy at(long nanos, long requestBytesMax) {
        return new SpaceAlarmPolicy(requestBytesMax, Long.MAX_VALUE, nanos, nanos - RELAPSE.toNanos(), 0);
    }

    /**
     * Returns the policy after a new measurement of the sizes.
     *
     * @param heapUse the used part of the heap's share for data, 1 for all of it
     */
    SpaceAlarmPolicy seeing(SpaceUsage room, double heapUse, long nanos) {
        if (!room.alarm()) {
            return withoutAlarm(nanos);
        }
        int count = relapses;
        if (leastLeft == Long.MAX_VALUE) {
            count = nanos - alarmNanos < RELAPSE.toNanos() ? Math.min(relapses + 1, DOUBLINGS_MAX) : 0;
        }
        long least = Math.min(leastLeft, room.left());
        boolean roomy = heapUse <= 1 - 1.0 / MARGIN_DIVISOR && isRoomy(room, least);
        return new SpaceAlarmPolicy(requestBytesMax, least, roomy ? tightNanos : nanos, nanos, count);
    }

    /** Returns the policy when the alarm is gone. */
    SpaceAlarmPolicy withoutAlarm(long nanos) {
        return new SpaceAlarmPolicy(requestBytesMax, Long.MAX_VALUE, nanos, alarmNanos, relapses);
    }

    /** Below a small quota, the rejected request may be larger than the margin. Then the space must have grown. */
    private boolean isRoomy(SpaceUsage room, long least) {
        long margin = room.quota() / MARGIN_DIVISOR;
        return margin <= room.left()
                && (Math.min(requestBytesMax + margin, room.quota() / 2) <= room.left()
                        || margin <= room.left() - least);
    }

    /** Returns whether this member has the alarm, and has had enough space for long enough. */
    boolean hasSpace(long nanos) {
        return (STEADY.toNanos() << relapses) <= nanos - tightNanos;
    }

    /**
     * Returns the members whose alarm this one clears now. A voter clears its own. The first healthy voter with a
     * report clears those of learners, which cannot propose, and of removed members. All wait for due defragmentations,
     * because the next write would raise the alarm of those members.
     */
    static List<Long> toClear(ClusterSample now) {
        var voters = now.voters().stream().map(MemberInfo::id).toList();
        if (!voters.contains(now.ownId())
                || now.reports().values().stream()
                        .anyMatch(report -> report.state() == RepairReport.State.HEALTHY
                                && report.maintenance().defragmentation() != Defragmentation.NONE)) {
            return List.of();
        }
        boolean first = voters.stream()
                .filter(id -> now.reports().containsKey(id) && now.isHealthy(id))
                .min(Long::compareUnsigned)
                .equals(Optional.of(now.ownId()));
        return SpaceUsage.alarmed(now.status()).stream()
                .filter(id -> voters.contains(id) ? id == now.ownId() : first)
                .filter(id -> isRemoved(id, now) || reportsSpace(id, now))
                .toList();
    }

    static boolean isRemoved(long id, ClusterSample now) {
        return now.members().stream().noneMatch(member -> member.id() == id);
    }

    private static boolean reportsSpace(long id, ClusterSample now) {
        var report = now.reports().get(id);
        return report != null && report.maintenance().hasSpace();
    }
}
