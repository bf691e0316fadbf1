// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Records events: as a hash that identifies the run, and as text lines if requested. */
final class Trace {
    private static final long PRIME = 0x100000001b3L;

    private final LongSupplier nanos;
    private final boolean kept;
    private final List<String> lines = new ArrayList<>();
    private final Map<String, Long> counts = new HashMap<>();
    private long hash = 0xcbf29ce484222325L;
    private long steps;

    Trace(LongSupplier nanos, boolean kept) {
        this.nanos = nanos;
        this.kept = kept;
    }

    /** Records a task. */
    void step(String loop, long at) {
        steps++;
        mix(loop.hashCode());
        mix(at);
    }

    /** Records a text line. */
    void add(Supplier<String> line) {
        if (kept) {
            long at = nanos.getAsLong();
            lines.add(String.format(Locale.ROOT, "%3d.%06d %s", at / 1_000_000_000, at / 1000 % 1_000_000, line.get()));
        }
    }

    /** Counts an event, to show that the runs reach it. */
    void count(String event) {
        counts.merge(event, 1L, Long::sum);
    }

    Map<String, Long> counts() {
        return counts;
    }

    void mix(long value) {
        hash = (hash ^ value) * PRIME;
    }

    long hash() {
        return hash;
    }

    long steps() {
        return steps;
    }

    List<String> lines() {
        return lines;
    }
}
