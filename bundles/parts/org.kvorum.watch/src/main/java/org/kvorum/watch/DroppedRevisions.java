// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.HeldHistory;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.StoredRevision;

/**
 * Keeps the revisions that the {@link ChangeFeed} has dropped readable, and all later ones, until the hub has sent
 * them. Otherwise a compaction that overtakes the hub would cancel watchers that are up to date. Thread-safe.
 */
final class DroppedRevisions {
    /** With two, the hub can pass and release one while the other grows, even if it never catches up. */
    private static final int HOLDS_MAX = 2;

    private final KvStore store;
    private final ArrayDeque<Hold> holds = new ArrayDeque<>(HOLDS_MAX);

    private record Hold(HeldHistory history, long firstRevision, long lastRevision) {}

    DroppedRevisions(KvStore store) {
        this.store = store;
    }

    /** Holds a revision that the store is reporting to its listeners. */
    synchronized void add(long revision) {
        dropAbandoned();
        var grown = holds.size() < HOLDS_MAX ? null : holds.removeLast();
        holds.add(
                grown == null
                        ? new Hold(store.holdHistory(revision), revision, revision)
                        : new Hold(grown.history(), grown.firstRevision(), revision));
    }

    /**
     * Allows compactions.
     *
     * @param processed the last revision that the hub has passed
     * @param needed the first revision that a watcher still needs; {@link Long#MAX_VALUE} if none does
     */
    synchronized void release(long processed, long needed) {
        while (!holds.isEmpty() && holds.getFirst().lastRevision() <= processed) {
            long heldAfterwards =
                    holds.size() == 1 ? Long.MAX_VALUE : holds.getLast().firstRevision();
            if (needed < heldAfterwards) {
                return;
            }
            holds.removeFirst().history().close();
        }
    }

    /** Returns whether {@link #history} can read from this revision on, whatever is compacted. */
    synchronized boolean includes(long revision) {
        dropAbandoned();
        return !holds.isEmpty() && holds.getFirst().firstRevision() <= revision;
    }

    private void dropAbandoned() {
        holds.removeIf(hold -> !hold.history().isHeld());
    }

    /** Like {@link KvStore#history}, but includes the held revisions. */
    KvStore.History history(long fromRevision, long toRevision, int eventsMax) {
        var held = oldest();
        return held == null
                ? store.history(fromRevision, toRevision, eventsMax)
                : held.history(fromRevision, toRevision, eventsMax);
    }

    /** Like {@link KvStore#openRevision}, but includes the held revisions. */
    StoredRevision openRevision(long revision) {
        var held = oldest();
        return held == null ? store.openRevision(revision) : held.openRevision(revision);
    }

    private synchronized @Nullable HeldHistory oldest() {
        dropAbandoned();
        return holds.isEmpty() ? null : holds.getFirst().history();
    }
}
