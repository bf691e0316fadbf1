// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.InstantSource;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.EventLog;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.api.telemetry.Metrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records each automatic action in the log output, in a metric and in the event log. Thread-safe. */
final class Journal {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
    /** The actions that are not a sign of trouble. */
    private static final Set<String> ROUTINE = Set.of("defragment", "promote", "approve", "clear-nospace");

    private final InstantSource clock;
    private final Metrics.Counter actions;
    private volatile @Nullable EventLog eventLog;

    Journal(InstantSource clock, Metrics metrics) {
        this.clock = clock;
        this.actions = metrics.counter(
                "kvorum_repair_actions_total", "Total number of actions taken by --auto-repair.", "action");
    }

    /** Uses the event log of a member that has begun to run or to recover. Blocks. */
    void open(EventLog next) {
        next.sync();
        eventLog = next;
    }

    /**
     * Records an action. Blocks.
     *
     * @param action its name, in lower case with hyphens
     * @param reason what is done and why, for operators
     */
    void record(String action, String reason) {
        LOG.atWarn().addKeyValue("action", action).addKeyValue("reason", reason).log("automatic repair");
        actions.add(1, action);
        var events = Objects.requireNonNull(eventLog);
        events.add(new MemberEvent(clock.instant(), MemberEvent.REPAIR, action, reason, !ROUTINE.contains(action)));
        events.sync();
    }
}
