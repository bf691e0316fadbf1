// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.kvorum.bench.load.Trickle;
import org.kvorum.bench.load.Trickle.Outcome;

/**
 * What clients saw of a fault. Times are nanoseconds on the clock of {@link Ticks}.
 *
 * @param members the puts to each member that has no fault, including those before the fault
 * @param begin of the fault
 * @param end of the measurement
 */
public record Impact(List<List<Outcome>> members, long begin, long end) {

    /** Below TCP's shortest retransmission timeout, so a put that waited for that is not normal. */
    static final Duration NORMAL_LATENCY = Duration.ofMillis(150);

    /** Returns the puts that were sent before the end. */
    public Stream<Outcome> puts() {
        return members.stream().flatMap(List::stream).filter(put -> put.sent() < end);
    }

    private Stream<Outcome> affected() {
        return puts().filter(put -> put.ended() > begin);
    }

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

    long failed() {
        return affected().filter(put -> !put.ok()).count();
    }

    double failedPercent() {
        return 100.0 * failed() / Math.max(1, affected().count());
    }

    /**
     * Returns the time from the fault until the last put was sent that failed or was slow; 0 if there is none. A slow
     * put counts if a quarter of its member's puts in the second up to it were, so that one slow fsync does not.
     */
    long untilNormal() {
        return members.stream()
                .flatMap(puts -> puts.stream().filter(put -> !put.ok() || (isSlow(put) && endsSlowSecond(put, puts))))
                .filter(put -> put.sent() < end)
                .mapToLong(put -> put.sent() - begin)
                .reduce(0, Math::max);
    }

    private boolean endsSlowSecond(Outcome last, List<Outcome> puts) {
        long since = Math.max(begin, last.sent() - Duration.ofSeconds(1).toNanos());
        List<Outcome> second = puts.stream()
                .filter(put -> since <= put.sent() && put.sent() <= last.sent())
                .toList();
        return 4 * second.stream().filter(Impact::isSlow).count() >= second.size();
    }

    private static boolean isSlow(Outcome put) {
        return !put.ok() || put.ended() - put.sent() > NORMAL_LATENCY.toNanos();
    }
}
