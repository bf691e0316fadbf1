// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;
import org.kvorum.raft.RaftRole;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first step of a graceful shutdown: declines the leadership permanently, and waits until another member has it.
 * Thread-safe.
 */
public final class StepDown {
    private static final Logger LOG = LoggerFactory.getLogger(StepDown.class);
    private static final Duration INTERVAL = Duration.ofMillis(5);

    private final ConsensusLoop consensus;
    private final BooleanSupplier hasSuccessor;
    private final EventLoop loop;
    private final Ticker ticker;
    private final Duration electionTimeout;
    private final Duration timeout;
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    /** Loop only. */
    private boolean begun;

    /**
     * Creates the step.
     *
     * @param hasSuccessor returns whether another voter is connected
     * @param loop the loop of the consensus
     * @param timeout how long the other voters are tried in turn
     */
    public StepDown(
            ConsensusLoop consensus,
            BooleanSupplier hasSuccessor,
            EventLoop loop,
            Ticker ticker,
            Duration electionTimeout,
            Duration timeout) {
        this.consensus = consensus;
        this.hasSuccessor = hasSuccessor;
        this.loop = loop;
        this.ticker = ticker;
        this.electionTimeout = electionTimeout;
        this.timeout = timeout;
    }

    /** Completes when another member is the leader, or when none can. Idempotent. */
    public CompletableFuture<Void> run() {
        loop.execute(this::begin);
        return done.copy();
    }

    private void begin() {
        if (begun) {
            return;
        }
        begun = true;
        consensus.declineLeadership(this::declined);
    }

    private void declined(RaftRole role) {
        // A candidate stays, too: it has ended the term of the previous leader, and is about to win.
        if ((role == RaftRole.LEADER || role == RaftRole.CANDIDATE) && hasSuccessor.getAsBoolean()) {
            LOG.info("leadership transfer starting");
            await(ticker.nanos() + timeout.toNanos(), ticker.nanos());
        } else {
            done.complete(null);
        }
    }

    /**
     * Waits for another leader. After this member has stepped down, its vote may still be needed, but for one election
     * only.
     */
    private void await(long deadlineNanos, long ledNanos) {
        var view = consensus.view();
        long now = ticker.nanos();
        boolean leads = view.role() == RaftRole.LEADER;
        if (!leads && view.leader() != 0) {
            LOG.atInfo()
                    .addKeyValue("new-leader-member-id", Long.toHexString(view.leader()))
                    .log("leadership transfer finished");
            done.complete(null);
        } else if (deadlineNanos - now < 0
                || (!leads && electionTimeout.toNanos() < now - ledNanos)
                || !hasSuccessor.getAsBoolean()) {
            LOG.warn("leadership transfer failed; the other members elect a leader once they have a quorum");
            done.complete(null);
        } else {
            loop.schedule(INTERVAL, () -> await(deadlineNanos, leads ? now : ledNanos));
        }
    }
}
