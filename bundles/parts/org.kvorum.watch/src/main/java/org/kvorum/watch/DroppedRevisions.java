// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.HeldHistory;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.StoredRevision;

/**
 * Keeps the revisions that the {@link ChangeFeed} has dropped readable until the hub has processed them. Otherwise a
 * compaction that overtakes the hub would cancel watchers that are up to date. Thread-safe.
 */
final class DroppedRevisions {
    /** With two, the hub can pass and release one while the other grows, even if it never catches up. */
    private static final int HOLDS_MAX = 2;

    private final KvStore store;
    private final ArrayDeque<Hold> holds = new ArrayDeque<>(HOLDS_MAX);

    private record Hold(HeldHistory history, long lastRevision) {}

    DroppedRevisions(KvStore store) {
        this.store = store;
    }

    /** Holds a revision that the store is reporting to its listeners. */
    synchronized void add(long revision) {
        var history = holds.size() < HOLDS_MAX
                ? store.holdHistory(revision)
                : holds.removeLast().history();
        holds.add(new Hold(history, revision));
    }

    /** Allows compactions up to the revision. */
    synchronized void releaseUpTo(long revision) {
        while (!holds.isEmpty() && holds.getFirst().lastRevision() <= revision) {
            holds.removeFirst().history().close();
        }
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
        return holds.isEmpty() ? null : holds.getFirst().history();
    }
}
