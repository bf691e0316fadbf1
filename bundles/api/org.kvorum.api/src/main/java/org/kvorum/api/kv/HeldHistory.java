// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import org.osgi.annotation.versioning.ProviderType;

/**
 * The changes from a revision on, which stay readable although later compactions are published.
 *
 * <p>Thread-safe. As for {@link StoredPairs}, a compaction waits for {@link #close()}, but only for a limited time.
 * After that, and for earlier revisions, the methods act like those of the store.
 */
@ProviderType
public interface HeldHistory extends AutoCloseable {
    /** See {@link KvStore#history}. */
    KvStore.History history(long fromRevision, long toRevision, int eventsMax);

    /** See {@link KvStore#openRevision}. The result stays open when this object is closed. */
    StoredRevision openRevision(long revision);

    /** Returns whether the changes are held: they are not closed, and no compaction has given up waiting. */
    boolean isHeld();

    /** Allows compactions to delete the changes. Idempotent. */
    @Override
    void close();
}
