// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Limits repeated lines. In each second, the first hundred lines with the same level and message are written, then
 * every hundredth. Counters are indexed by hash, so two messages may share one, and then slightly more lines are
 * dropped.
 */
final class Sampler {
    private static final int COUNTERS = 1024;
    private static final int FIRST = 100;
    private static final int THEN_EVERY = 100;
    private static final int COUNT_BITS = 24;

    /** The upper bits of a counter are the second, the lower bits the number of lines in it. */
    private final AtomicLongArray counters = new AtomicLongArray(COUNTERS);

    boolean passes(LogLevel level, String message, long epochMicros) {
        long second = epochMicros / 1_000_000;
        int index = Math.floorMod(31 * message.hashCode() + level.word().hashCode(), COUNTERS);
        long updated = counters.updateAndGet(
                index, counter -> counter >>> COUNT_BITS == second ? counter + 1 : (second << COUNT_BITS) + 1);
        long count = updated & ((1L << COUNT_BITS) - 1);
        return count <= FIRST || (count - FIRST) % THEN_EVERY == 0;
    }
}
