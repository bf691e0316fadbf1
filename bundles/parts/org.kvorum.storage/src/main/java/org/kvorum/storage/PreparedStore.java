// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.Backend;
import org.kvorum.spi.storage.StoreView;

/** A store with its counters, ready for writes. */
final class PreparedStore implements Backend.Successor {
    private final OpenStore store;
    private final EngineView view;
    private final SizeEstimate accounts;
    private final @Nullable RunningConversion conversion;
    private boolean taken;

    private PreparedStore(
            OpenStore store, EngineView view, SizeEstimate accounts, @Nullable RunningConversion conversion) {
        this.conversion = conversion;
        this.store = store;
        this.view = view;
        this.accounts = accounts;
    }

    /** Prepares the store; closes it if it cannot be read. */
    static PreparedStore of(OpenStore store, @Nullable RunningConversion conversion) {
        try {
            return counted(store, new EngineView(store), conversion);
        } catch (RuntimeException | Error e) {
            try {
                store.closeNow();
            } catch (RuntimeException closing) {
                e.addSuppressed(closing);
            }
            throw e;
        }
    }

    private static PreparedStore counted(OpenStore store, EngineView view, @Nullable RunningConversion conversion) {
        try {
            return new PreparedStore(store, view, SizeEstimate.open(store.store(), view.view()), conversion);
        } catch (RuntimeException | Error e) {
            view.release();
            throw e;
        }
    }

    OpenStore store() {
        return store;
    }

    EngineView engineView() {
        return view;
    }

    SizeEstimate accounts() {
        return accounts;
    }

    @Nullable
    RunningConversion conversion() {
        return conversion;
    }

    AppliedPosition applied() {
        return AppliedPosition.read(view.view());
    }

    /** Marks the store as used by the backend, which closes it from now on. */
    void taken() {
        taken = true;
    }

    @Override
    public StoreView view() {
        return store.store().view();
    }

    @Override
    public void close() {
        if (!taken) {
            taken = true;
            view.release();
            store.release();
        }
    }
}
