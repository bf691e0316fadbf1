// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import org.kvorum.raft.Entry;
import org.kvorum.raft.Raft;
import org.kvorum.raft.Ready;

/** Counts the Readies that are on their way to the disk, and reports whether the disk is busy or stuck. Raft loop. */
final class PendingWrites {
    /** After this many ticks without an acknowledgement, the disk does not respond. */
    private static final int WRITE_TICKS_MAX = 10;

    /** After this many, proposals no longer wait for this disk: the other voters can commit them. */
    private static final int BATCH_TICKS_MAX = 2;

    private final Raft raft;

    /** The number of Readies that the log writer has not acknowledged. */
    private int unacknowledged;

    /** The number of these Readies that contain entries. */
    private int writing;

    /** For how many ticks the log writer has been writing entries without acknowledging anything. */
    private int writeTicks;

    private long bytes;

    PendingWrites(Raft raft) {
        this.raft = raft;
    }

    /** Returns the memory of the entries that are not durable yet. */
    long bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return unacknowledged == 0;
    }

    /** Counts a Ready that goes to the log writer. */
    void add(Ready ready) {
        unacknowledged++;
        bytes += Entry.heapBytes(ready.entries());
        writing += ready.entries().isEmpty() ? 0 : 1;
    }

    /** Subtracts a Ready that is durable. */
    void remove(Ready ready) {
        unacknowledged--;
        bytes -= Entry.heapBytes(ready.entries());
        writing -= ready.entries().isEmpty() ? 0 : 1;
        writeTicks = 0;
    }

    void tick() {
        writeTicks = writing == 0 ? 0 : writeTicks + 1;
    }

    /**
     * Returns whether this member writes entries to disk. New proposals then wait without waking the loop, and go out
     * together when the write is done. The wait costs little time: this disk, and those of the followers, are busy with
     * the same entries.
     *
     * <p>If the disk stalls, the proposals go to Raft, which replicates them and limits their size.
     */
    boolean isLogBusy() {
        return 0 < writing && writeTicks < (raft.isSoleVoter() ? WRITE_TICKS_MAX : BATCH_TICKS_MAX);
    }

    boolean isDiskStuck() {
        return WRITE_TICKS_MAX <= writeTicks;
    }

    /**
     * Returns whether no member can write. Linearizable reads then wait, too, as in etcd, so that health checks fail.
     */
    boolean isClusterStuck() {
        return isDiskStuck() && raft.isSoleVoter();
    }
}
