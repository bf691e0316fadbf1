// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.gateway;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Chooses the endpoint of each connection. An endpoint that was not reachable is tried last until the retry delay has
 * passed. Thread-safe.
 */
final class EndpointSelector {
    private final List<Target> all;
    private final boolean weighted;
    private final long retryNanos;
    private final LongSupplier ticker;
    private final RandomGenerator random;

    /** The time of the last failure of each endpoint that has not been reached since then. */
    private final Map<Target, Long> failures = new HashMap<>();

    private int turn;

    private record Ranked(Target target, boolean failed, double draw) {}

    /**
     * Creates a choice.
     *
     * @param ticker a monotonic time in nanoseconds
     */
    EndpointSelector(List<Target> all, Duration retryDelay, LongSupplier ticker, RandomGenerator random) {
        this.all = List.copyOf(all);
        this.weighted = all.stream().anyMatch(target -> target.weight() > 0);
        this.retryNanos = retryDelay.toNanos();
        this.ticker = ticker;
        this.random = random;
    }

    /** Returns all endpoints, in the order in which the next connection should try them. */
    synchronized List<Target> next() {
        long now = ticker.getAsLong();
        int first = turn;
        turn = (turn + 1) % all.size();
        var ranked = new ArrayList<Ranked>();
        for (int i = 0; i < all.size(); i++) {
            var target = all.get(i);
            var failure = failures.get(target);
            boolean failed = failure != null && now - failure < retryNanos;
            ranked.add(new Ranked(target, failed, weighted ? draw(target) : Math.floorMod(i - first, all.size())));
        }
        ranked.sort(Comparator.comparing(Ranked::failed)
                .thenComparingInt(one -> one.target().priority())
                .thenComparingDouble(Ranked::draw));
        return ranked.stream().map(Ranked::target).toList();
    }

    /** Records that an endpoint was not reachable. Returns whether it was reachable, or not tried, before. */
    synchronized boolean failed(Target target) {
        return failures.put(target, ticker.getAsLong()) == null;
    }

    /** Records that an endpoint was reached. Returns whether it was unreachable before. */
    synchronized boolean reached(Target target) {
        return failures.remove(target) != null;
    }

    /** Draws a number that is the smallest of all with a probability proportional to the weight. */
    private double draw(Target target) {
        return target.weight() == 0 ? Double.MAX_VALUE : -Math.log(1 - random.nextDouble()) / target.weight();
    }
}
