// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The current problems of an election. Logs each new one. One thread updates them; reading never blocks. */
final class Problems implements Supplier<List<String>> {
    static final String PROPERTY = "kvorum.problems";

    private static final Logger LOG = LoggerFactory.getLogger(Problems.class);

    /** An ordinary start or transfer is over within this time. */
    private static final Duration GRACE = Duration.ofSeconds(3);

    private final String election;
    private final Map<String, Long> since = new HashMap<>();
    private volatile List<String> current = List.of();

    Problems(String election) {
        this.election = election;
    }

    /** Replaces the problems. Those that are only {@code suspected} count when they have lasted for a while. */
    void update(List<String> certain, List<String> suspected, long now) {
        since.keySet().retainAll(suspected);
        var all = new TreeSet<>(certain);
        for (var problem : suspected) {
            if (now - since.computeIfAbsent(problem, added -> now) >= GRACE.toNanos()) {
                all.add(problem);
            }
        }
        for (var problem : all) {
            if (!current.contains(problem)) {
                LOG.atWarn()
                        .addKeyValue("election", election)
                        .addKeyValue("problem", problem)
                        .log("an election has a problem");
            }
        }
        current = List.copyOf(all);
    }

    @Override
    public List<String> get() {
        return current;
    }
}
