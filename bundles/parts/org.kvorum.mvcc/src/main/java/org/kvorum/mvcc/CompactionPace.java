// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.time.Duration;

/**
 * Decides how long a compaction pauses between two slices. Under a high write load it leaves time for the writes, but
 * it checks at least one record for each write. On an idle member, it only pauses for the configured interval.
 */
final class CompactionPace {
    /**
     * Under a high write load, a pause is this many times as long as its slice. The engine needs about as long for the
     * deletions as the slice to find them, so a compaction of small records takes a tenth of one processor.
     */
    private static final int PAUSE_FACTOR = 20;

    /** Fewer writes leave most of the machine idle, and the pause gets shorter with them. */
    private static final double MANY_WRITES_PER_SECOND = 1000;

    /** Half of etcd's pause. Slices of large records would otherwise hold their space much longer than there. */
    private static final double PAUSE_NANOS_MAX = 5e6;

    private static final double NANOS_PER_SECOND = 1e9;

    private CompactionPace() {}

    /**
     * A finished slice.
     *
     * @param records how many records it has checked
     * @param workNanos how long that took
     * @param writes the number of new revisions since the end of the slice before
     * @param periodNanos the time since then
     */
    record Slice(int records, long workNanos, long writes, long periodNanos) {}

    /** Returns the pause after a slice, which is at least the interval. */
    static Duration pause(Slice slice, Duration interval) {
        if (slice.writes == 0 || slice.periodNanos == 0) {
            return interval;
        }
        double nanosPerWrite = (double) slice.periodNanos / slice.writes;
        double load = Math.min(1, NANOS_PER_SECOND / nanosPerWrite / MANY_WRITES_PER_SECOND);
        double wanted = load * Math.min(PAUSE_NANOS_MAX, (double) slice.workNanos * PAUSE_FACTOR);
        double keepingUp = nanosPerWrite * slice.records - slice.workNanos;
        var pause = Duration.ofNanos(Math.round(Math.min(wanted, keepingUp)));
        return pause.compareTo(interval) < 0 ? interval : pause;
    }
}
