// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * The highest value of each of the last seconds. A level counts if it was reached in three of them: so a single outlier
 * is not reported, and a problem is no longer reported soon after its end. Thread-safe.
 */
public final class RecentPeaks {
    private static final int SECONDS_MIN = 3;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final int windowSeconds;

    /** Has one more slot, for a window that ends a second ago. */
    private final double[] peaks;

    /** The second to which each peak belongs. */
    private final long[] seconds;

    /** Creates a window of this many seconds, in which all values are 0. */
    public RecentPeaks(int windowSeconds) {
        this.windowSeconds = windowSeconds;
        peaks = new double[windowSeconds + 1];
        seconds = new long[windowSeconds + 1];
    }

    /** Records a value for all seconds between two monotonic times. */
    public synchronized void add(double value, long fromNanos, long toNanos) {
        long last = Math.floorDiv(toNanos, SECOND_NANOS);
        long first = Math.max(Math.floorDiv(fromNanos, SECOND_NANOS), last - peaks.length + 1);
        for (long second = first; second <= last; second++) {
            int slot = Math.floorMod(second, peaks.length);
            peaks[slot] = seconds[slot] == second ? Math.max(peaks[slot], value) : value;
            seconds[slot] = second;
        }
    }

    /** Returns the third highest peak of the window that ends at a monotonic time. */
    public synchronized double level(long nanos) {
        long last = Math.floorDiv(nanos, SECOND_NANOS);
        var recent = new double[peaks.length];
        for (int slot = 0; slot < peaks.length; slot++) {
            long age = last - seconds[slot];
            recent[slot] = 0 <= age && age < windowSeconds ? peaks[slot] : 0;
        }
        Arrays.sort(recent);
        return recent[recent.length - SECONDS_MIN];
    }
}
