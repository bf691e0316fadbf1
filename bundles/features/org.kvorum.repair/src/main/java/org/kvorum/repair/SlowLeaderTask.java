// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.repair.SupervisedMember;
import org.kvorum.api.repair.WriteLatency;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers leadership if this member's disk or applier is far slower than those of another voter. */
final class SlowLeaderTask implements MaintenanceTask {
    private static final Logger LOG = LoggerFactory.getLogger(SlowLeaderTask.class);

    /** A transfer delays writes, so one that has failed is not retried immediately. */
    private static final Duration RETRY = Duration.ofSeconds(15);

    private final RepairContext context;
    private final SupervisedMember supervised;
    private volatile boolean resting;

    // These fields belong to the loop.
    private final Deque<ClusterSample> rounds = new ArrayDeque<>();
    private boolean paused;
    private Duration rest = Duration.ZERO;
    private long restSinceNanos;

    SlowLeaderTask(RepairContext context, SupervisedMember supervised) {
        this.context = context;
        this.supervised = supervised;
        this.restSinceNanos = context.nanos();
    }

    /** Any thread. */
    boolean isResting() {
        return resting;
    }

    @Override
    public void round(ClusterSample now) {
        resting = now.nanos() - restSinceNanos < rest.toNanos();
        rounds.addLast(now);
        if (SlowLeaderPolicy.ROUNDS < rounds.size()) {
            rounds.removeFirst();
        }
        if (!paused) {
            var pace = supervised.pace();
            SlowLeaderPolicy.successor(pace, List.copyOf(rounds)).ifPresent(id -> handOver(id, pace));
        }
    }

    private void handOver(long successor, WriteLatency pace) {
        paused = true;
        rest = SlowLeaderPolicy.rest(rest, Duration.ofNanos(context.nanos() - restSinceNanos));
        restSinceNanos = context.nanos();
        resting = true;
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
                + pace.step() + " has been slow for " + pace.slowFor().toMillis() + " ms; the latest latency is "
                + pace.delay().toMillis() + " ms";
        context.journal().record("hand-over", reason);
    }
}
