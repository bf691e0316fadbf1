// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.util.List;
import org.kvorum.bench.load.Trickle;
import org.kvorum.bench.load.Trickle.Outcome;

/**
 * What clients saw of a fault. Times are nanoseconds on the clock of {@link Ticks}.
 *
 * @param members the puts to each member that has no fault, including those before the fault
 * @param begin of the fault
 * @param end of the measurement
 */
record Impact(List<List<Outcome>> members, long begin, long end) {

    /** Returns the longest time in which one of the members completed no put. */
    long longestPause() {
        return members.stream()
                .map(puts -> puts.stream()
                        .filter(put -> put.ok() && put.ended() <= end)
                        .map(Outcome::ended)
                        .sorted()
                        .toList())
                .mapToLong(successes -> Trickle.longestGapNanos(successes, begin, end))
                .max()
                .orElseThrow();
    }

    /** Returns the number of puts that were under way during the fault, and failed. */
    long failed() {
        return members.stream()
                .flatMap(List::stream)
                .filter(put -> !put.ok() && put.sent() < end && put.ended() > begin)
                .count();
    }
}
