// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Random numbers for one purpose. A separate source for each purpose prevents a change of one from changing all others.
 */
final class Dice {
    private final SplittableRandom random;

    Dice(long seed, String purpose) {
        random = new SplittableRandom(seed * 0x9e3779b97f4a7c15L + purpose.hashCode());
    }

    RandomGenerator generator() {
        return random;
    }

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    /** Returns a random number below the bound. */
    int below(int bound) {
        return random.nextInt(bound);
    }

    /** Returns a random number in the interval, including both ends. */
    long between(long from, long to) {
        return random.nextLong(from, to + 1);
    }

    Duration between(Duration from, Duration to) {
        return Duration.ofNanos(between(from.toNanos(), to.toNanos()));
    }

    Duration millis(long from, long to) {
        return between(Duration.ofMillis(from), Duration.ofMillis(to));
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns a key with a probability in proportion to its value. */
    <T> T weighted(Map<T, Integer> shares) {
        int left = below(shares.values().stream().mapToInt(Integer::intValue).sum());
        for (var share : shares.entrySet()) {
            left -= share.getValue();
            if (left < 0) {
                return share.getKey();
            }
        }
        throw new AssertionError(shares);
    }
}
