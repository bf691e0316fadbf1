// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/** A store that forwards all calls to another one. Tests override single methods. */
public abstract class ForwardingStore implements Store {
    private final Store store;

    public ForwardingStore(Store store) {
        this.store = store;
    }

    @Override
    public void write(WriteBatch batch) {
        store.write(batch);
    }

    @Override
    public StoreView view() {
        return store.view();
    }

    @Override
    public long diskBytes() {
        return store.diskBytes();
    }

    @Override
    public boolean reclaim() {
        return store.reclaim();
    }

    @Override
    public void close() {
        store.close();
    }
}
