// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The revisions of large responses that are being read. Compactions wait for them for a while. Thread-safe. */
final class OpenReads {
    private final Set<Hold> holds = ConcurrentHashMap.newKeySet();

    /** Prevents the deletion of records that existed at a revision, until it is released. */
    final class Hold {
        private final long revision;

        private Hold(long revision) {
            this.revision = revision;
        }

        long revision() {
            return revision;
        }

        /** Returns whether the hold is neither released nor abandoned. */
        boolean isHeld() {
            return holds.contains(this);
        }

        void release() {
            holds.remove(this);
        }
    }

    Hold hold(long revision) {
        var hold = new Hold(revision);
        holds.add(hold);
        return hold;
    }

    /** Adds a hold at a revision that another one protects; {@code null} if that one has ended. */
    synchronized @Nullable Hold holdWithin(Hold outer, long revision) {
        return outer.revision <= revision && outer.isHeld() ? hold(revision) : null;
    }

    /** Returns whether a compaction at the revision would delete records that are being read. */
    boolean needs(long compactRevision) {
        return holds.stream().anyMatch(hold -> hold.revision < compactRevision);
    }

    /** Removes the holds that a compaction at the revision does not wait for any longer. */
    synchronized void abandon(long compactRevision) {
        holds.removeIf(hold -> hold.revision < compactRevision);
    }
}
