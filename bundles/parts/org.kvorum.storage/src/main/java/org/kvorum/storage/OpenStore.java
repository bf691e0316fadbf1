// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.spi.storage.StoreView;

/** A store with a count of its users. It is closed when the backend and all views have released it. */
final class OpenStore {
    private final DatabaseStore store;
    private final EventLoop closer;
    private final AtomicInteger users = new AtomicInteger(1);
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /**
     * Creates the object with the caller as its first user. The store is closed on the loop, because that may block.
     */
    OpenStore(DatabaseStore store, EventLoop closer) {
        this.store = store;
        this.closer = closer;
    }

    DatabaseStore store() {
        return store;
    }

    /** Returns a view that keeps the store open. Only for users. */
    StoreView view() {
        users.incrementAndGet();
        return store.view();
    }

    /** Releases the store: a view was closed, or the backend does not need it any more. */
    void release() {
        if (users.decrementAndGet() == 0) {
            closer.execute(this::closeNow);
        }
    }

    /** Closes the store even if it still has users. */
    void closeNow() {
        if (closing.compareAndSet(false, true)) {
            synchronized (this) {
                store.close();
            }
            closed.complete(null);
        }
    }

    /**
     * Returns the bytes used on disk, 0 after the store is closed. Thread-safe, also for callers that are not users.
     */
    synchronized long diskBytes() {
        return closing.get() ? 0 : store.diskBytes();
    }

    /** Completes when the store is closed. */
    CompletableFuture<Void> closed() {
        return closed;
    }
}
