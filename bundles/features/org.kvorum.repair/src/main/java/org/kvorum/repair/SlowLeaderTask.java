// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.extension.SupervisedMember;
import org.kvorum.api.extension.WriteLatency;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers leadership if this member's disk or applier is far slower than those of another voter. */
final class SlowLeaderTask implements MaintenanceTask {
    private static final Logger LOG = LoggerFactory.getLogger(SlowLeaderTask.class);

    /** A transfer delays writes, so one that has failed is not retried immediately. */
    private static final Duration RETRY = Duration.ofSeconds(15);

    private final RepairContext context;
    private final SupervisedMember supervised;
    private volatile boolean coolingDown;

    // These fields belong to the loop.
    private final Deque<ClusterSample> rounds = new ArrayDeque<>();
    private boolean paused;
    private Duration cooldown = Duration.ZERO;
    private long cooldownSinceNanos;

    SlowLeaderTask(RepairContext context, SupervisedMember supervised) {
        this.context = context;
        this.supervised = supervised;
        this.cooldownSinceNanos = context.nanos();
    }

    /** Any thread. */
    boolean isCoolingDown() {
        return coolingDown;
    }

    @Override
    public void round(ClusterSample now) {
        coolingDown = now.nanos() - cooldownSinceNanos < cooldown.toNanos();
        rounds.addLast(now);
        if (SlowLeaderPolicy.ROUNDS < rounds.size()) {
            rounds.removeFirst();
        }
        if (!paused) {
            var latency = supervised.latency();
            SlowLeaderPolicy.successor(latency, List.copyOf(rounds)).ifPresent(id -> transferLeadership(id, latency));
        }
    }

    private void transferLeadership(long successor, WriteLatency latency) {
        paused = true;
        cooldown = SlowLeaderPolicy.cooldown(cooldown, Duration.ofNanos(context.nanos() - cooldownSinceNanos));
        cooldownSinceNanos = context.nanos();
        coolingDown = true;
        var unused = supervised
                .member()
                .maintenance()
                .moveLeader(successor, Caller.process())
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        LOG.atWarn().addKeyValue("error", failure.toString()).log("failed to transfer leadership");
                    }
                    supervised.loop().schedule(failure == null ? Duration.ZERO : RETRY, () -> paused = false);
                });
        // Only now, because the journal may be on the slow disk.
        var reason = "transferring leadership to the faster member " + Long.toHexString(successor) + ", because "
                + latency.step() + " has been slow for " + latency.slowFor().toMillis() + " ms; the latest latency is "
                + latency.delay().toMillis() + " ms";
        context.journal().record("transfer-leadership", reason);
    }
}
