// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.health;

import java.util.ArrayDeque;
import java.util.Deque;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftStatus;

/** Measures how long entries wait to be committed and applied, and counts elections. Raft loop, except as noted. */
final class ProgressMeter {
    private static final long MINUTE_MILLIS = 60_000;

    /** The committed indexes that are not applied yet, oldest first. */
    private final Deque<Mark> unapplied = new ArrayDeque<>();

    private final Deque<Long> elections = new ArrayDeque<>();

    /** The sum of the ticks, which does not include a pause of this member. */
    private long millis;

    private Mark committed = new Mark(0, 0);
    private long ledTerm;
    private volatile long transferTerm;
    private volatile long leaderCommit;

    private record Mark(long index, long millis) {}

    /**
     * Notes the terms that begin with a transfer, and the commit index of a leader that sends no reports; any thread.
     */
    void received(Message message) {
        switch (message) {
            case Message.Append append -> leaderCommit = append.commit();
            case Message.TimeoutNow _ -> transferTerm = message.term() + 1;
            case Message.VoteRequest request when request.transfer() -> transferTerm = message.term();
            default -> {}
        }
    }

    /** Counts a tick. The reported commit index is the highest one of all members. */
    void tick(long tickMillis, RaftStatus raft, long reportedCommit, long applied) {
        long clusterCommit = Math.max(reportedCommit, leaderCommit);
        millis += tickMillis;
        if (unapplied.isEmpty() || (unapplied.getLast().index < clusterCommit && lagMillis() < MINUTE_MILLIS)) {
            unapplied.addLast(new Mark(clusterCommit, millis));
        }
        unapplied.removeIf(mark -> Math.min(mark.index, clusterCommit) <= applied);
        long commit = raft.hardState().commit();
        if (raft.softState().leader() != raft.id() || commit == raft.lastIndex() || commit != committed.index) {
            committed = new Mark(commit, millis);
        }
        long term = raft.hardState().term();
        if (raft.softState().leader() != 0 && term != ledTerm) {
            if (ledTerm != 0 && term != transferTerm) {
                elections.addLast(millis);
            }
            ledTerm = term;
        }
        elections.removeIf(time -> MINUTE_MILLIS < millis - time);
    }

    long lagMillis() {
        return unapplied.isEmpty() ? 0 : millis - unapplied.getFirst().millis;
    }

    long commitWaitMillis() {
        return millis - committed.millis;
    }

    long elections() {
        return elections.size();
    }
}
