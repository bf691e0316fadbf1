// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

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
final class Progress {
    private final Inflights inflights;
    private long match;
    private long next;
    private long sentCommit;
    private long pendingSnapshot;
    private PeerStatus.Mode state = PeerStatus.Mode.PROBE;
    private boolean recentlyActive;
    private boolean paused;
    private boolean probed;

    /** Creates the progress of a member about which nothing is known yet; sending starts at {@code next}. */
    Progress(long next, Inflights inflights) {
        assert 0 < next : next;
        this.next = next;
        this.inflights = inflights;
    }

    /** Changes to PROBE: sends one append at a time. */
    void becomeProbe() {
        // The entries in the snapshot need not be sent again, even if the member has not confirmed it.
        long from = state == PeerStatus.Mode.SNAPSHOT ? Math.max(match, pendingSnapshot) : match;
        reset(PeerStatus.Mode.PROBE, from + 1);
        sentCommit = Math.min(sentCommit, next - 1);
    }

    /** Changes to REPLICATE: sends without waiting for responses. */
    void becomeReplicate() {
        reset(PeerStatus.Mode.REPLICATE, match + 1);
    }

    /** Changes to SNAPSHOT: sends nothing until the snapshot at {@code index} has arrived. */
    void becomeSnapshot(long index) {
        reset(PeerStatus.Mode.SNAPSHOT, index + 1);
        pendingSnapshot = index;
        sentCommit = index;
    }

    private void reset(PeerStatus.Mode newState, long newNext) {
        state = newState;
        next = newNext;
        pendingSnapshot = 0;
        probed = false;
        paused = false;
        inflights.reset();
    }

    /** Records that an append with {@code count} entries was sent. */
    void sentEntries(int count, long bytes) {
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
    boolean canBumpCommit(long commit) {
        return sentCommit < commit && sentCommit < next - 1;
    }

    /** Records the commit index that was sent to the member. */
    void sentCommit(long commit) {
        sentCommit = commit;
    }

    /** Records that the member has the log up to {@code index}; returns whether this is new. */
    boolean accepted(long index) {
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
    boolean rejected(long index, long hint) {
        if (state == PeerStatus.Mode.REPLICATE) {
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
    void freeInflights(long upToIndex) {
        inflights.freeUpTo(upToIndex);
    }

    /** Records that the snapshot did not arrive. */
    void snapshotFailed() {
        pendingSnapshot = 0;
    }

    /** Returns whether nothing may be sent now. */
    boolean isPaused() {
        return state == PeerStatus.Mode.SNAPSHOT || paused;
    }

    /** Pauses sending until the member responds. */
    void pause() {
        paused = true;
    }

    /** Allows one more append. */
    void resume() {
        paused = false;
    }

    /**
     * Returns whether an append may have entries. Own rule: a repeated probe has none. Each round of reads repeats it,
     * and the first one may only be slow; the response to an empty one tells as much.
     */
    boolean takesEntries() {
        return state == PeerStatus.Mode.REPLICATE ? !inflights.isFull() : !probed;
    }

    /** Returns the number of unanswered appends. */
    int inflightMessages() {
        return inflights.count();
    }

    /** Returns the highest index at which the logs are known to agree. */
    long match() {
        return match;
    }

    /** Returns the index of the next entry to send. */
    long next() {
        return next;
    }

    /** Returns the current send mode. */
    PeerStatus.Mode state() {
        return state;
    }

    /** Returns whether the member has responded since the last quorum check. */
    boolean isRecentlyActive() {
        return recentlyActive;
    }

    /** Records whether the member has responded. */
    void setRecentlyActive(boolean active) {
        recentlyActive = active;
    }

    /** Returns a line for test scenarios and logs, such as {@code REPLICATE match=5 next=6 inflight=1}. */
    @Override
    public String toString() {
        var text = new StringBuilder().append(state).append(" match=").append(match);
        text.append(" next=").append(next);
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
