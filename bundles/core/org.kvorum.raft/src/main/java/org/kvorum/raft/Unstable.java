// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.List;

/**
 * The end of the log that is not confirmed as durable yet, or a snapshot from the leader that is not.
 *
 * <pre>
 *    storage            | handed out     | not handed out
 *   --------------------+----------------+----------------
 *                     offset         inProgress          end
 * </pre>
 *
 * <p>The design follows the unstable log of etcd-io/raft.
 */
final class Unstable {
    private final EntryDeque entries;
    private long inProgress;
    private Snapshot snapshot = Snapshot.EMPTY;
    private boolean snapshotInProgress;

    Unstable(long offset) {
        this.entries = new EntryDeque(offset);
        this.inProgress = offset;
    }

    /** Returns the first index that is not durable. */
    long offset() {
        return entries.firstIndex();
    }

    /** Returns the index after the last entry of the log. */
    long end() {
        return entries.endIndex();
    }

    Snapshot snapshot() {
        return snapshot;
    }

    Entry get(long index) {
        return entries.get(index);
    }

    List<Entry> slice(long low, long high, long maxBytes) {
        return entries.slice(low, high, maxBytes);
    }

    /** Adds the entry at the end. */
    void add(Entry entry) {
        entries.add(entry);
    }

    /** Adds entries. They replace existing entries from the same index on, durable or not. */
    void replaceFrom(List<Entry> replacing) {
        long from = replacing.get(0).index();
        assert from <= end() : from + " leaves a gap after " + end();
        if (from < offset()) {
            entries.restartAt(from);
        } else {
            entries.truncateFrom(from);
        }
        // Entries from there on that were already handed out are obsolete, even if they are still written. Hand out
        // the new ones.
        inProgress = Math.min(inProgress, from);
        entries.addAll(replacing);
    }

    /** Replaces the whole log by a snapshot. */
    void restore(Snapshot restored) {
        snapshot = restored;
        snapshotInProgress = false;
        entries.restartAt(restored.index() + 1);
        inProgress = offset();
    }

    boolean hasNew() {
        return inProgress < end() || (!snapshot.isEmpty() && !snapshotInProgress);
    }

    /** Returns the entries that were not returned before. */
    List<Entry> takeEntries() {
        var taken = entries.slice(inProgress, end(), Long.MAX_VALUE);
        inProgress = end();
        return taken;
    }

    /** Returns the snapshot if it was not returned before, otherwise the empty one. */
    Snapshot takeSnapshot() {
        if (snapshotInProgress) {
            return Snapshot.EMPTY;
        }
        snapshotInProgress = !snapshot.isEmpty();
        return snapshot;
    }

    /**
     * Removes the entries up to {@code index}, which are durable now, if the entry at that index still has this term.
     */
    void stableTo(long index, long term) {
        if (offset() <= index && index < end() && entries.get(index).term() == term) {
            entries.dropBefore(index + 1);
            inProgress = Math.max(inProgress, offset());
        }
    }

    /** Removes the snapshot, which is durable now. */
    void stableSnapshotTo(long index) {
        if (snapshot.index() == index) {
            snapshot = Snapshot.EMPTY;
            snapshotInProgress = false;
        }
    }
}
