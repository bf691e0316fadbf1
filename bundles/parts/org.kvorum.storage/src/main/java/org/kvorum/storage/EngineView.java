// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.kvorum.spi.storage.StoreView;

/** A view of the engine that is shared by many readers; the last one to release it closes it. */
final class EngineView {
    private final OpenStore store;
    private final StoreView view;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final AtomicInteger users = new AtomicInteger(1);

    /** Opens a view of the store, with the caller as its first user. */
    EngineView(OpenStore store) {
        this.store = store;
        this.view = store.view();
    }

    StoreView view() {
        return view;
    }

    /** Adds the caller as a user; returns {@code false} if the view is closed already. */
    boolean acquire() {
        int count;
        do {
            count = users.get();
            if (count == 0) {
                return false;
            }
        } while (!users.compareAndSet(count, count + 1));
        return true;
    }

    void release() {
        if (users.decrementAndGet() == 0) {
            view.close();
            store.release();
            closed.complete(null);
        }
    }

    /** Completes when the last user has released the view. */
    CompletableFuture<Void> closed() {
        return closed;
    }
}
