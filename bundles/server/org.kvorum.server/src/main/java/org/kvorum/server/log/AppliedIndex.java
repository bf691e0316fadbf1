// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Raft;

/**
 * Carries the applied index from the apply loop to Raft, without waking the raft loop for each batch. Raft learns the
 * index before its next input, or immediately if it waits for it.
 */
final class AppliedIndex {
    private final Raft raft;
    private final long atStart;
    private final LongConsumer advanced;

    /** The last index that the applier has reported. */
    private volatile long reported;

    private volatile boolean awaited = true;

    /** The last index that Raft knows. Raft loop. */
    private long known;

    /** The number of applied membership changes that Raft does not know yet. It must learn them before their index. */
    private final AtomicInteger unknownConfChanges = new AtomicInteger();

    /** Creates the object; {@code advanced} is called on the raft loop with each index that Raft has learned. */
    AppliedIndex(Raft raft, LongConsumer advanced) {
        this.raft = raft;
        this.atStart = raft.status().applied();
        this.advanced = advanced;
    }

    /** Returns the last index that Raft knows. Raft loop. */
    long known() {
        return Math.max(atStart, known);
    }

    /** Records the index. Returns whether the raft loop must be woken. Apply loop. */
    boolean report(long index) {
        reported = index;
        // The loop sets the flag before it reads the index: either it sees this index, or this thread sees the flag. Do
        // not reorder.
        return awaited;
    }

    /**
     * Holds the index back, and returns the task that reports the change to Raft and lets the index pass again. Apply
     * loop.
     */
    Runnable reportConfChange(Optional<ConfChange> change, Consumer<ConfState> done) {
        long before = reported;
        unknownConfChanges.incrementAndGet();
        return () -> {
            // The change may follow a snapshot. Raft must know that first, or it would change the membership from
            // before it.
            deliver(before);
            done.accept(change.map(raft::applyConfChange)
                    .orElseGet(() -> raft.status().confState()));
            unknownConfChanges.decrementAndGet();
        };
    }

    /** Like {@link #deliver()}, but only if Raft waits for the index. Call it before the loop sleeps. */
    boolean deliverIfAwaited() {
        awaited = raft.awaitsApplied();
        return awaited && deliver();
    }

    /** Reports the index to Raft, unless a membership change must come first. Returns whether it is a new one. */
    boolean deliver() {
        // Read the index first: a membership change is counted before its index is set.
        long index = reported;
        return unknownConfChanges.get() == 0 && deliver(index);
    }

    private boolean deliver(long index) {
        if (index <= known) {
            return false;
        }
        known = index;
        raft.applied(index);
        advanced.accept(index);
        return true;
    }
}
