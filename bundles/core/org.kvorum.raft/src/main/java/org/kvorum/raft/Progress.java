// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

/**
 * The leader's view of one member's log, with the flow control for sending to it. The leader reports events, and this
 * class alone changes the mode.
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
 *
 * <p>The modes and the flow control follow the progress tracking of etcd-io/raft.
 */
final class Progress {
    private final Inflights inflights;
    private PeerStatus.Mode mode = PeerStatus.Mode.PROBE;
    private long match;
    private long next;

    /** The commit index that the member will know if the messages on their way arrive. */
    private long announcedCommit;

    /** The index of the snapshot on its way; valid only in SNAPSHOT. */
    private long snapshotIndex;

    private boolean recentlyActive;
    private boolean paused;
    private boolean probed;

    /** Creates the progress of a member about which nothing is known yet; sending starts at {@code next}. */
    Progress(long next, Inflights inflights) {
        assert 0 < next : next;
        this.next = next;
        this.inflights = inflights;
    }

    /** Records that an append with {@code count} entries and this commit index was sent. */
    void appendSent(int count, long bytes, long commit) {
        assert mode != PeerStatus.Mode.SNAPSHOT : "appends do not go to a member that waits for a snapshot";
        announcedCommit = commit;
        if (mode == PeerStatus.Mode.REPLICATE) {
            if (0 < count) {
                next += count;
                inflights.add(next - 1, bytes);
            }
            // If the window is full, the next append waits for a response to this one or to a heartbeat.
            paused = inflights.isFull();
        } else if (0 < count) {
            probed = true;
            paused = true;
        } else {
            paused |= probed;
            // An empty probe commits nothing beyond its position.
            announcedCommit = Math.min(commit, next - 1);
        }
    }

    /** Records a heartbeat, and returns its commit index: not above the last entry on which the logs agree. */
    long announceInHeartbeat(long commit) {
        announcedCommit = Math.min(commit, match);
        return announcedCommit;
    }

    /** Records that the snapshot at {@code index} is on its way. Nothing else is sent meanwhile. */
    void snapshotStarted(long index) {
        enter(PeerStatus.Mode.SNAPSHOT, index + 1);
        snapshotIndex = index;
        announcedCommit = index;
    }

    /** Records the end of a snapshot transfer, unless the member has caught up before. */
    void snapshotEnded(boolean arrived) {
        if (mode == PeerStatus.Mode.SNAPSHOT) {
            // The entries in the snapshot need not be sent again, even if the member has not confirmed it.
            rewind(PeerStatus.Mode.PROBE, Math.max(match, arrived ? snapshotIndex : 0) + 1);
            // Wait for its response; otherwise the next heartbeat retries.
            paused = true;
        }
    }

    /** Records that the member has the log up to {@code index}, in any mode; returns whether this is new. */
    boolean stored(long index) {
        boolean news = match < index;
        if (news) {
            match = index;
            next = Math.max(next, index + 1);
            paused = false;
        }
        return news;
    }

    /**
     * Records that the member has accepted an append up to {@code index}; returns whether this is new, or ends a probe.
     *
     * @param firstIndex the first entry that the leader can send
     */
    boolean accepted(long index, long firstIndex) {
        boolean endsProbe = mode == PeerStatus.Mode.PROBE && match <= index;
        boolean news = stored(index);
        // The member may catch up without its snapshot, if the log still has the next entry.
        boolean endsSnapshot = mode == PeerStatus.Mode.SNAPSHOT && news && firstIndex <= index + 1;
        if (endsProbe || endsSnapshot) {
            enter(PeerStatus.Mode.REPLICATE, index + 1);
        } else if (news) {
            inflights.freeUpTo(index);
        }
        return news || endsProbe;
    }

    /**
     * Records that the member has no entry, or a different one, at {@code index}, and may agree at {@code hint};
     * returns whether this is new.
     */
    boolean rejected(long index, long hint) {
        // Only one probe is sent at a time, so a response for any other index is an old one. If a member rejects an
        // entry that it accepted before, it has lost data. Then wait for the next heartbeat, because an immediate retry
        // would cause an endless exchange.
        boolean news = match < index && (mode == PeerStatus.Mode.REPLICATE || index == next - 1);
        if (news && mode == PeerStatus.Mode.REPLICATE) {
            appendLost();
        } else if (news) {
            rewind(mode, Math.max(match + 1, Math.min(index, hint + 1)));
        }
        return news;
    }

    /** Records that an append was probably lost, which makes all later ones useless. */
    void appendLost() {
        if (mode == PeerStatus.Mode.REPLICATE) {
            rewind(PeerStatus.Mode.PROBE, match + 1);
        }
    }

    /** Gives up the messages from this index on, and the commit index that they have announced. */
    private void rewind(PeerStatus.Mode newMode, long from) {
        enter(newMode, from);
        announcedCommit = Math.min(announcedCommit, from - 1);
    }

    private void enter(PeerStatus.Mode newMode, long from) {
        mode = newMode;
        next = from;
        probed = false;
        paused = false;
        inflights.reset();
    }

    /** Returns whether the member could commit more of the entries that were sent, if it knew {@code commit}. */
    boolean lacksCommit(long commit) {
        return announcedCommit < Math.min(commit, next - 1);
    }

    /** Returns whether nothing may be sent now. */
    boolean isPaused() {
        return mode == PeerStatus.Mode.SNAPSHOT || paused;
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
        return mode == PeerStatus.Mode.REPLICATE ? !inflights.isFull() : !probed;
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
        return mode;
    }

    /** Returns whether the member has responded since the last quorum check. */
    boolean isRecentlyActive() {
        return recentlyActive;
    }

    /** Records whether the member has responded. */
    void setRecentlyActive(boolean active) {
        recentlyActive = active;
    }
}
