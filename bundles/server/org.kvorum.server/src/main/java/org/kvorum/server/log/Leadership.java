// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;

/**
 * Records when the leader changed, so that requests can wait through an election, and get the right error if they time
 * out. Changed on the raft loop, read on any thread.
 */
public final class Leadership {
    private final EventLoop loop;
    private final Ticker ticker;
    private final long electionTimeoutNanos;
    private final LongSupplier connectedSince;

    private volatile State state;

    /**
     * @param leader the leader, 0 for none
     * @param sinceNanos the time since when
     * @param electedNanos when the last known leader was elected
     * @param election completes when there is a leader, or has been none for two election timeouts
     */
    private record State(long leader, long sinceNanos, long electedNanos, CompletableFuture<Void> election) {}

    /**
     * Creates a history without a leader.
     *
     * @param connectedSince returns the time since when this member is connected to its leader, or, if it is the
     *     leader, to a quorum; {@link Long#MAX_VALUE} if it is not
     */
    public Leadership(EventLoop loop, Ticker ticker, Duration electionTimeout, LongSupplier connectedSince) {
        this.loop = loop;
        this.ticker = ticker;
        this.electionTimeoutNanos = electionTimeout.toNanos();
        this.connectedSince = connectedSince;
        long now = ticker.nanos();
        // There was no leader yet, so no request can have waited for one that failed.
        this.state = new State(0, now, now - 2 * electionTimeoutNanos, CompletableFuture.completedFuture(null));
    }

    /** Records the leader. Returns whether it has changed. */
    public boolean changed(long leader) {
        var old = state;
        if (old.leader() == leader) {
            return false;
        }
        long now = ticker.nanos();
        if (leader == 0) {
            var election = new CompletableFuture<Void>();
            state = new State(0, now, old.electedNanos(), election);
            loop.schedule(Duration.ofNanos(2 * electionTimeoutNanos), () -> election.complete(null));
        } else {
            state = new State(leader, now, now, old.election());
            // Later, because the waiting requests must not run within a step of the consensus.
            loop.execute(() -> old.election().complete(null));
        }
        return true;
    }

    /** See {@link org.kvorum.api.member.KvorumMember#election}. */
    public CompletableFuture<Void> election() {
        return state.election().copy();
    }

    /** Returns the leader, 0 for none. */
    public long leader() {
        return state.leader();
    }

    /** Returns the error for a proposal that was made at the given time and has timed out. */
    public ErrorCode timeoutReason(long startNanos) {
        var now = state;
        if (now.leader() == 0 && now.sinceNanos() - startNanos <= 0) {
            // There was no leader during the whole time.
            return ErrorCode.DEADLINE_EXCEEDED;
        }
        long previousLost = now.electedNanos() - 2 * electionTimeoutNanos;
        if (previousLost - startNanos < 0 && startNanos - now.electedNanos() < 0) {
            return ErrorCode.TIMEOUT_LEADER_FAILURE;
        }
        if (now.leader() == 0) {
            return ErrorCode.TIMEOUT;
        }
        long connected = connectedSince.getAsLong();
        return connected == Long.MAX_VALUE || 0 < connected - startNanos
                ? ErrorCode.TIMEOUT_CONNECTION_LOST
                : ErrorCode.TIMEOUT;
    }
}
