// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import org.kvorum.api.transport.LogDigest;
import org.kvorum.raft.Message;

/**
 * The state machine of the {@link HistoryGuard} for one peer: what is known about both logs, and which Raft messages
 * may pass. Pure. It begins {@link State#UNCHECKED}; each comparison may lead to any other state, because the peer may
 * have restarted on another disk.
 *
 * @param behind the one of both members that lacks a committed entry of the other; 0 for none
 * @param committed the index of that entry
 */
record PeerHistory(State state, long behind, long committed) {
    static final PeerHistory UNCHECKED = new PeerHistory(State.UNCHECKED, 0, 0);
    static final PeerHistory ACCEPTED = new PeerHistory(State.ACCEPTED, 0, 0);
    static final PeerHistory DIVERGED = new PeerHistory(State.DIVERGED, 0, 0);

    enum State {
        /** No message passes. */
        UNCHECKED,
        /** The logs match, or they cannot be compared, as with etcd. All messages pass. */
        ACCEPTED,
        /** One log is a prefix of the other. Its member must not lead: it may have been rolled back. */
        BEHIND,
        /**
         * The logs have no entry in common. As for {@link #BEHIND}, and votes wait, so that the members of each history
         * can elect a leader first. They cannot wait forever: a member that only needs a snapshot looks the same.
         */
        UNKNOWN,
        /** The logs contradict each other. No message passes. */
        DIVERGED
    }

    /** Returns the state after a comparison. */
    PeerHistory after(LogDigest mine, LogDigest theirs) {
        if (theirs.equals(LogDigest.NONE)) {
            return ACCEPTED;
        }
        if (mine.hasDivergedFrom(theirs)) {
            return DIVERGED;
        }
        var shorter = mine.lastIndex() < theirs.lastIndex() ? mine : theirs;
        long commit = Math.max(mine.commit(), theirs.commit());
        // Under load, a member is always a little behind. So the target does not move.
        long target = behind == 0 ? commit : Math.min(commit, committed);
        if (shorter.lastIndex() < Math.max(mine.firstIndex(), theirs.firstIndex())) {
            // A former leader may have more uncommitted entries than a digest holds. The new one lacks nothing then.
            return new PeerHistory(State.UNKNOWN, shorter.lastIndex() < commit ? shorter.memberId() : 0, target);
        }
        return shorter.lastIndex() < target ? new PeerHistory(State.BEHIND, shorter.memberId(), target) : ACCEPTED;
    }

    /**
     * Returns whether a message between both members may pass, in either direction.
     *
     * @param leaderless whether this member has had no leader for several election timeouts
     */
    boolean passes(Message message, boolean leaderless) {
        return switch (state) {
            case ACCEPTED -> true;
            case BEHIND -> !leadsFromBehind(message);
            case UNKNOWN -> message instanceof Message.VoteRequest ? leaderless : !leadsFromBehind(message);
            case UNCHECKED, DIVERGED -> false;
        };
    }

    private boolean leadsFromBehind(Message message) {
        return message.from() == behind
                && (message instanceof Message.Append
                        || message instanceof Message.Heartbeat
                        || message instanceof Message.InstallSnapshot);
    }
}
