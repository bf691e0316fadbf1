// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

/**
 * Counts ticks. Every term gets a new random election timeout, so that two candidates do not collide again and again
 * (paper, section 5.2).
 */
final class Timers {
    private final RaftConfig config;
    private int electionElapsed;
    private int electionTimeout;

    Timers(RaftConfig config) {
        this.config = config;
        restart();
    }

    /** Restarts the election timer, with a new random election timeout. */
    void restart() {
        electionElapsed = 0;
        electionTimeout = config.elections().electionTicks()
                + config.random().nextInt(config.elections().electionTicks());
    }

    /** Restarts the election timer. */
    void restartElection() {
        electionElapsed = 0;
    }

    /** Counts a tick without a leader; returns whether so many election timeouts have passed. */
    boolean electionTick(int timeouts) {
        electionElapsed++;
        return (long) timeouts * electionTimeout <= electionElapsed;
    }

    /** Counts a tick of a leader; returns whether an election timeout (not random) has passed, and then restarts it. */
    boolean quorumTick() {
        electionElapsed++;
        if (electionElapsed < config.elections().electionTicks()) {
            return false;
        }
        electionElapsed = 0;
        return true;
    }

    /** Returns whether the leader was heard within the last election timeout (thesis, section 4.2.3). */
    boolean isWithinElectionTimeout() {
        return electionElapsed < config.elections().electionTicks();
    }
}
