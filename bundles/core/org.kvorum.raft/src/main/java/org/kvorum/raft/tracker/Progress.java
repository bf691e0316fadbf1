// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft.tracker;

/**
 * The leader's view of one member's log, with the flow control for sending to it.
 *
 * <pre>
 *            match         next
 *              |             |
 *   ===========+-------------+- - - - - -
 *    agreed    | on its way  | not sent
 *
 *   PROBE ----- accepted -----> REPLICATE
 *     ^  \                       |   |
 *     |   \---- log too short ---|---+--> SNAPSHOT
 *     |         at the leader    |            |
 *     +--- rejected, unreachable-+            |
 *     +------- through or failed -------------+
 * </pre>
 */
public final class Progress {
    private final Inflights inflights;
    private final boolean learner;

    private long match;
    private long next;
    private long sentCommit;
    private long pendingSnapshot;
    private ProgressState state = ProgressState.PROBE;
    private boolean recentlyActive;
    private boolean paused;
    private boolean probed;

    /** Creates the progress of a member about which nothing is known yet; sending starts at {@code next}. */
    public Progress(long next, boolean learner, Inflights inflights) {
        assert 0 < next : next;
        this.next = next;
        this.learner = learner;
        this.inflights = inflights;
    }

    /** Changes to PROBE: sends one append at a time. */
    public void becomeProbe() {
        // The entries in the snapshot need not be sent again, even if the member has not confirmed it.
        long from = state == ProgressState.SNAPSHOT ? Math.max(match, pendingSnapshot) : match;
        reset(ProgressState.PROBE, from + 1);
        sentCommit = Math.min(sentCommit, next - 1);
    }

    /** Changes to REPLICATE: sends without waiting for responses. */
    public void becomeReplicate() {
        reset(ProgressState.REPLICATE, match + 1);
    }

    /** Changes to SNAPSHOT: sends nothing until the snapshot at {@code index} has arrived. */
    public void becomeSnapshot(long index) {
        reset(ProgressState.SNAPSHOT, index + 1);
        pendingSnapshot = index;
        sentCommit = index;
    }

    private void reset(ProgressState newState, long newNext) {
        state = newState;
        next = newNext;
        pendingSnapshot = 0;
        probed = false;
        paused = false;
        inflights.reset();
    }

    /** Records that an append with {@code count} entries was sent. */
    public void sentEntries(int count, long bytes) {
        switch (state) {
            case REPLICATE -> {
                if (0 < count) {
                    next += count;
                    inflights.add(next - 1, bytes);
                }
                // If the window is full, the next append waits for a response to this one or to a heartbeat.
                paused = inflights.isFull();
            }
            case PROBE -> {
                probed |= 0 < count;
                paused |= probed;
            }
            case SNAPSHOT -> throw new AssertionError("appends do not go to a member that waits for a snapshot");
        }
    }

    /** Returns whether sending {@code commit} would advance the member's commit index. */
    public boolean canBumpCommit(long commit) {
        return sentCommit < commit && sentCommit < next - 1;
    }

    /** Records the commit index that was sent to the member. */
    public void sentCommit(long commit) {
        sentCommit = commit;
    }

    /** Records that the member has the log up to {@code index}; returns whether this is new. */
    public boolean accepted(long index) {
        if (index <= match) {
            return false;
        }
        match = index;
        next = Math.max(next, index + 1);
        paused = false;
        return true;
    }

    /**
     * Records that the member has no entry, or a different one, at {@code index}, and may agree at {@code hint};
     * returns whether this is new.
     */
    public boolean rejected(long index, long hint) {
        if (state == ProgressState.REPLICATE) {
            if (index <= match) {
                return false;
            }
            next = match + 1;
        } else {
            // Ignore old responses: only one probe is sent at a time, so any other index is an old one. If a member
            // rejects an entry that it accepted before, it has lost data. Then wait for the next heartbeat, because an
            // immediate retry would cause an endless exchange.
            if (next - 1 != index || index <= match) {
                return false;
            }
            next = Math.max(Math.min(index, hint + 1), match + 1);
            probed = false;
        }
        sentCommit = Math.min(sentCommit, next - 1);
        paused = false;
        return true;
    }

    /** Removes answered appends from the window. */
    public void freeInflights(long upToIndex) {
        inflights.freeUpTo(upToIndex);
    }

    /** Records that the snapshot did not arrive. */
    public void snapshotFailed() {
        pendingSnapshot = 0;
    }

    /** Returns whether nothing may be sent now. */
    public boolean isPaused() {
        return state == ProgressState.SNAPSHOT || paused;
    }

    /** Pauses sending until the member responds. */
    public void pause() {
        paused = true;
    }

    /** Allows one more append. */
    public void resume() {
        paused = false;
    }

    /**
     * Returns whether an append may have entries. Own rule: a repeated probe has none. Each round of reads repeats it,
     * and the first one may only be slow; the response to an empty one tells as much.
     */
    public boolean takesEntries() {
        return state == ProgressState.REPLICATE ? !inflights.isFull() : !probed;
    }

    /** Returns the number of unanswered appends. */
    public int inflightMessages() {
        return inflights.count();
    }

    /** Returns the highest index at which the logs are known to agree. */
    public long match() {
        return match;
    }

    /** Returns the index of the next entry to send. */
    public long next() {
        return next;
    }

    /** Returns the current send mode. */
    public ProgressState state() {
        return state;
    }

    /** Returns whether the member has no vote. */
    public boolean isLearner() {
        return learner;
    }

    /** Returns whether the member has responded since the last quorum check. */
    public boolean isRecentlyActive() {
        return recentlyActive;
    }

    /** Records whether the member has responded. */
    public void setRecentlyActive(boolean active) {
        recentlyActive = active;
    }

    /** Returns the same progress for a member that became a learner or a voter. */
    public Progress withLearner(boolean newLearner) {
        var changed = new Progress(next, newLearner, inflights);
        changed.match = match;
        changed.sentCommit = sentCommit;
        changed.pendingSnapshot = pendingSnapshot;
        changed.state = state;
        changed.recentlyActive = recentlyActive;
        changed.paused = paused;
        changed.probed = probed;
        return changed;
    }

    /** Returns a line for test scenarios and logs, such as {@code REPLICATE match=5 next=6 inflight=1}. */
    @Override
    public String toString() {
        var text = new StringBuilder().append(state).append(" match=").append(match);
        text.append(" next=").append(next);
        if (learner) {
            text.append(" learner");
        }
        if (isPaused()) {
            text.append(" paused");
        }
        if (0 < pendingSnapshot) {
            text.append(" pendingSnapshot=").append(pendingSnapshot);
        }
        if (!recentlyActive) {
            text.append(" inactive");
        }
        if (0 < inflights.count()) {
            text.append(" inflight=").append(inflights.count());
            text.append(inflights.isFull() ? "[full]" : "");
        }
        return text.toString();
    }
}
