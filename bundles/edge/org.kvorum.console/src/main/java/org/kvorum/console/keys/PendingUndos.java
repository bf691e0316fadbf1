// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.keys;

import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;

/** The plans that pages have shown, and may still confirm. The oldest ones are evicted by new ones. Thread-safe. */
final class PendingUndos<P> {
    static final Duration KEPT = Duration.ofMinutes(15);
    static final int PLANS_MAX = 32;

    private final EventLoop loop;
    private final RandomGenerator random;
    private final long heapBytesMax;
    private final Map<String, Kept<P>> plans = new LinkedHashMap<>();

    private record Kept<P>(Bytes prefix, P plan, long heapBytes, Cancellable expiry) {}

    /**
     * Creates an empty set.
     *
     * @param heapBytesMax for all plans together
     */
    PendingUndos(EventLoop loop, RandomGenerator random, long heapBytesMax) {
        this.loop = loop;
        this.random = random;
        this.heapBytesMax = heapBytesMax;
    }

    /** Keeps a plan, and returns its token. */
    synchronized String keep(Bytes prefix, P plan, long heapBytes) {
        while (!plans.isEmpty() && (PLANS_MAX <= plans.size() || heapBytesMax < heapBytes() + heapBytes)) {
            forget(plans.keySet().iterator().next());
        }
        var token = HexFormat.of().toHexDigits(random.nextLong());
        plans.put(token, new Kept<>(prefix, plan, heapBytes, loop.schedule(KEPT, () -> forget(token))));
        return token;
    }

    /** Returns a plan, if it is still there and was made for this prefix. */
    synchronized Optional<P> find(String token, Bytes prefix) {
        return Optional.ofNullable(plans.get(token))
                .filter(kept -> kept.prefix().equals(prefix))
                .map(Kept::plan);
    }

    /** Like {@link #find}, and removes the plan. */
    synchronized Optional<P> take(String token, Bytes prefix) {
        var found = find(token, prefix);
        found.ifPresent(_ -> forget(token));
        return found;
    }

    private synchronized void forget(String token) {
        var kept = plans.remove(token);
        if (kept != null) {
            kept.expiry().cancel();
        }
    }

    private long heapBytes() {
        return plans.values().stream().mapToLong(Kept::heapBytes).sum();
    }
}
