// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lease;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.kvorum.command.LeaseCheckpoint;

/** The times of the next checkpoints, for one period as the primary. The lessor's lock protects it. */
final class CheckpointTimers {
    private static final long INTERVAL_SECONDS = 300;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** When the timer of each live lease was started. All run equally long, so the first one ends first. */
    private final Map<Lease, Long> started = new LinkedHashMap<>();

    /** Starts the timer of the lease, unless it runs already, or the lease would expire first. */
    void start(Lease lease, long leftSeconds, long now) {
        if (INTERVAL_SECONDS < leftSeconds) {
            started.putIfAbsent(lease, now);
        }
    }

    void cancel(Lease lease) {
        started.remove(lease);
    }

    /** Returns the checkpoints whose timers have ended. These start again, because a proposal may be lost. */
    List<LeaseCheckpoint> takeDue(int max, long now) {
        var due = new ArrayList<LeaseCheckpoint>();
        while (due.size() < max && hasEnded(now)) {
            var lease = started.keySet().iterator().next();
            long seconds = -Math.floorDiv(now - lease.deadlineNanos, SECOND_NANOS); // rounded up
            cancel(lease);
            start(lease, seconds, now);
            if (0 < seconds && seconds < lease.ttlSeconds) {
                lease.checkpointProposed = true;
                due.add(new LeaseCheckpoint(lease.id, seconds));
            }
        }
        return due;
    }

    private boolean hasEnded(long now) {
        return !started.isEmpty()
                && INTERVAL_SECONDS * SECOND_NANOS
                        <= now - started.values().iterator().next();
    }
}
