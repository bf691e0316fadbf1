// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.Optional;
import org.kvorum.api.member.RepairReport;
import org.kvorum.concurrent.Backoff;

/**
 * Decides when a defragmentation is worthwhile, and which member goes next. Immutable.
 *
 * @param steadyBytes the unused bytes when they last changed much
 * @param steadySinceNanos when that was
 * @param lastNanos when the last defragmentation ended
 * @param futile how many in a row have freed almost nothing, or failed
 * @param futileBytes the unused bytes after the last one
 */
record DefragmentationPolicy(long steadyBytes, long steadySinceNanos, long lastNanos, int futile, long futileBytes) {
    private static final long UNUSED_BYTES_MIN = 16L << 20;
    private static final long URGENT_BYTES_MIN = 16L << 10;

    /** Pages that new writes use again need no defragmentation. */
    private static final Duration STEADY = Duration.ofSeconds(15);

    private static final Duration COOLDOWN = Duration.ofMinutes(1);
    private static final Duration URGENT_COOLDOWN = Duration.ofSeconds(2);
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(15), Duration.ofMinutes(64));

    /** Returns the policy of a member that has just started. */
    static DefragmentationPolicy at(long nanos) {
        return new DefragmentationPolicy(0, nanos, nanos - COOLDOWN.toNanos(), 0, 0);
    }

    /** Returns the policy after a new measurement of the sizes. */
    DefragmentationPolicy seeing(SpaceUsage room, long nanos) {
        return Math.abs(room.unused() - steadyBytes) <= steadyBytes / 50
                ? this
                : new DefragmentationPolicy(room.unused(), nanos, lastNanos, futile, futileBytes);
    }

    /** Returns the policy after a defragmentation, whether it has succeeded or not. */
    DefragmentationPolicy after(SpaceUsage before, SpaceUsage after, long nanos) {
        // Writes may have added to the size meanwhile, or a compaction to the unused bytes.
        boolean freed = before.unused() / 4 <= Math.max(before.size() - after.size(), before.unused() - after.unused());
        return new DefragmentationPolicy(after.unused(), nanos, nanos, freed ? 0 : futile + 1, after.unused());
    }

    /** Returns why a defragmentation is worthwhile now; empty if it is not. */
    Optional<String> reason(SpaceUsage room, long nanos) {
        // Large values may be copied to the end of the file first, and a full disk stops the member.
        if (room.diskFree() < room.inUse() || isBackingOff(room, nanos)) {
            return Optional.empty();
        }
        var unused = room.unused() + " of the " + room.size() + " bytes of the database are unused";
        boolean tight = room.alarm() || room.left() < room.quota() / 5;
        if (tight && urgentBytesMin(room) <= room.unused() && URGENT_COOLDOWN.toNanos() <= nanos - lastNanos) {
            return Optional.of(
                    unused + (room.alarm() ? ", and the NOSPACE alarm is active" : ", and it is near its quota"));
        }
        boolean pays = Math.max(room.size() / 3, Math.min(UNUSED_BYTES_MIN, room.quota() / 16)) <= room.unused()
                && STEADY.toNanos() <= nanos - steadySinceNanos
                && COOLDOWN.toNanos() <= nanos - lastNanos;
        return pays ? Optional.of(unused + ", and new writes do not reuse them") : Optional.empty();
    }

    private static long urgentBytesMin(SpaceUsage room) {
        return Math.max(URGENT_BYTES_MIN, room.size() / 16);
    }

    /** The backoff ends early when a compaction has freed more. */
    private boolean isBackingOff(SpaceUsage room, long nanos) {
        return 0 < futile
                && nanos - lastNanos < BACKOFF.delay(futile - 1).toNanos()
                && room.unused() < futileBytes + urgentBytesMin(room);
    }

    /**
     * Returns whether this member is the next one: followers go by their ids, and the leader last. While a member is
     * not healthy, all wait, unless the cluster rejects writes anyway.
     */
    static boolean isNext(ClusterSample now) {
        boolean healthy = now.members().stream().allMatch(member -> now.isHealthy(member.id()));
        if (!healthy && SpaceUsage.alarmed(now.status()).isEmpty()) {
            return false;
        }
        return now.reports().entrySet().stream()
                .filter(other -> other.getKey() != now.ownId())
                .noneMatch(other -> switch (other.getValue().maintenance().defragmentation()) {
                    case NONE -> false;
                    case WAITING ->
                        other.getValue().state() == RepairReport.State.HEALTHY && goesFirst(other.getKey(), now);
                    case ACTIVE -> true;
                });
    }

    private static boolean goesFirst(long other, ClusterSample now) {
        return now.isLeader() || (other != now.status().leader() && Long.compareUnsigned(other, now.ownId()) < 0);
    }
}
