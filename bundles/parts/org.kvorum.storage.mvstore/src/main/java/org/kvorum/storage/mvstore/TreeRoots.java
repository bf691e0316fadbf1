// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.mvstore;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.RootReference;
import org.kvorum.api.storage.Bucket;
import org.kvorum.bytes.Bytes;

/**
 * The content of the store after a batch: the root of each tree. Pages are immutable, but their space in the file may
 * be reused when no version needs them. So the version is registered as used until the last user has released the
 * snapshot.
 */
final class TreeRoots {
    private final MVStore store;
    private final MVStore.TxCounter version;
    private final Map<Bucket, RootReference<Bytes, Bytes>> roots;

    /** The number of users; after 0 the snapshot cannot be used again. */
    private final AtomicInteger users = new AtomicInteger(1);

    /** Creates a snapshot with the caller as its first user. Called by the writer between two batches. */
    TreeRoots(MVStore store, Map<Bucket, RootReference<Bytes, Bytes>> roots) {
        this.store = store;
        this.version = store.registerVersionUsage();
        this.roots = roots;
    }

    Map<Bucket, RootReference<Bytes, Bytes>> roots() {
        return roots;
    }

    /** Adds a user; returns {@code false} if the snapshot is closed already, because there is a newer one. */
    boolean tryUse() {
        return users.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    void release() {
        if (users.decrementAndGet() == 0) {
            store.deregisterVersionUsage(version);
        }
    }
}
