// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.StoredRevision;

/** The stored revisions that a hub keeps from being compacted. Hub loop only, except {@link #close}. */
final class OpenRevisions implements AutoCloseable {
    private final DroppedRevisions source;
    private final Set<Shared> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    OpenRevisions(DroppedRevisions source) {
        this.source = source;
    }

    /** See {@link KvStore#openRevision}. The caller is the first user. */
    Shared open(long revision) {
        var shared = new Shared(revision, source.openRevision(revision));
        open.add(shared);
        if (closed) {
            shared.stored.close();
        }
        return shared;
    }

    /** Closes all revisions, also those that are opened later. */
    @Override
    public void close() {
        closed = true;
        open.forEach(shared -> shared.stored.close());
    }

    /** A revision that stays open until each of its users has closed it once. */
    final class Shared implements AutoCloseable {
        final long revision;
        final StoredRevision stored;
        private int users = 1;

        private Shared(long revision, StoredRevision stored) {
            this.revision = revision;
            this.stored = stored;
        }

        /** Adds a user. */
        Shared retain() {
            users++;
            return this;
        }

        @Override
        public void close() {
            if (--users == 0) {
                stored.close();
                open.remove(this);
            }
        }
    }
}
