// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.random.RandomGenerator;

/**
 * The settings of one Raft node. {@link #of} returns etcd's defaults; the {@code with…} methods change them.
 *
 * @param id this member, not 0
 * @param elections when elections take place
 * @param flow the limits of appends to one member
 * @param backlog the limits of entries that wait
 * @param applied the index that the state machine has applied when the member starts
 * @param random the source of random election timeouts
 */
public record RaftConfig(
        long id, Elections elections, Flow flow, Backlog backlog, long applied, RandomGenerator random) {

    private static final long MIB = 1 << 20;

    /**
     * When elections take place.
     *
     * @param electionTicks ticks without a leader after which a follower campaigns; the real timeout is random, from
     *     this value to just below twice this value
     * @param preVote whether a candidate first asks if it would win, so that a returning member does not disturb a
     *     working leader
     * @param checkQuorum whether a leader steps down if a quorum does not respond for an election timeout, and
     *     followers refuse to vote while they hear a leader
     */
    public record Elections(int electionTicks, boolean preVote, boolean checkQuorum) {
        /**
         * Checks the settings.
         *
         * @throws IllegalArgumentException with the violated rule
         */
        public Elections {
            check(1 < electionTicks, "electionTicks must be greater than the one tick between two heartbeats");
        }
    }

    /**
     * The limits of appends to one member.
     *
     * @param maxMessageBytes the maximum size of the entries in one append; a single entry is always sent
     * @param maxInflightMessages the maximum number of unanswered appends
     * @param maxInflightBytes the maximum size of unanswered entries; 0 for no limit
     */
    public record Flow(long maxMessageBytes, int maxInflightMessages, long maxInflightBytes) {
        /**
         * Checks the limits.
         *
         * @throws IllegalArgumentException with the violated rule
         */
        public Flow {
            check(0 < maxInflightMessages, "maxInflightMessages must be positive");
            check(
                    maxInflightBytes == 0 || maxMessageBytes <= maxInflightBytes,
                    "maxInflightBytes must not be below maxMessageBytes");
        }
    }

    /**
     * The limits of entries that wait.
     *
     * @param maxUncommittedBytes the maximum size of uncommitted proposals on a leader; 0 for no limit
     * @param maxApplyBytes the maximum size of committed entries that are returned but not yet applied; a single entry
     *     is always returned
     */
    public record Backlog(long maxUncommittedBytes, long maxApplyBytes) {}

    /**
     * Checks the settings.
     *
     * @throws IllegalArgumentException with the violated rule
     */
    public RaftConfig {
        check(id != 0, "id must not be 0");
    }

    /**
     * Returns etcd's defaults: election after 10 ticks, heartbeat every tick, pre-vote, check-quorum, appends of 1 MiB,
     * 512 of them unanswered.
     */
    public static RaftConfig of(long id, RandomGenerator random) {
        return new RaftConfig(
                id, new Elections(10, true, true), new Flow(MIB, 512, 0), new Backlog(0, 64 * MIB), 0, random);
    }

    /** Returns this configuration with another election timeout. */
    public RaftConfig withTicks(int election) {
        return with(new Elections(election, elections.preVote(), elections.checkQuorum()));
    }

    /** Returns this configuration with or without pre-vote and check-quorum. */
    public RaftConfig withElections(boolean preVote, boolean checkQuorum) {
        return with(new Elections(elections.electionTicks(), preVote, checkQuorum));
    }

    private RaftConfig with(Elections other) {
        return new RaftConfig(id, other, flow, backlog, applied, random);
    }

    /** Returns this configuration with other limits for appends. */
    public RaftConfig withFlow(long messageBytes, int inflightMessages, long inflightBytes) {
        var other = new Flow(messageBytes, inflightMessages, inflightBytes);
        return new RaftConfig(id, elections, other, backlog, applied, random);
    }

    /** Returns this configuration with other limits for uncommitted and for unapplied entries. */
    public RaftConfig withBacklog(long uncommittedBytes, long applyBytes) {
        var other = new Backlog(uncommittedBytes, applyBytes);
        return new RaftConfig(id, elections, flow, other, applied, random);
    }

    /** Returns this configuration for a state machine that has applied this index. */
    public RaftConfig withApplied(long index) {
        return new RaftConfig(id, elections, flow, backlog, index, random);
    }

    private static void check(boolean holds, String rule) {
        if (!holds) {
            throw new IllegalArgumentException(rule);
        }
    }
}
