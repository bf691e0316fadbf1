// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.storage.xodus.XodusEngine;

/** A Xodus engine that counts its open stores, and can delay opening them. */
public final class CountingEngine implements StorageEngine {
    private final StorageEngine engine = new XodusEngine();
    private final AtomicInteger open = new AtomicInteger();
    private final CountDownLatch asked = new CountDownLatch(1);
    private final CountDownLatch allowed = new CountDownLatch(1);

    public int storesOpen() {
        return open.get();
    }

    /** Waits until the member tries to open a store. */
    void awaitAsked() throws InterruptedException {
        asked.await();
    }

    public CountingEngine allow() {
        allowed.countDown();
        return this;
    }

    @Override
    public String name() {
        return "counting";
    }

    @Override
    public boolean durable() {
        return true;
    }

    @Override
    public Store open(StoreOptions options) {
        asked.countDown();
        try {
            allowed.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        var store = engine.open(options);
        open.incrementAndGet();
        return new CountedStore(store);
    }

    private final class CountedStore extends ForwardingStore {
        CountedStore(Store store) {
            super(store);
        }

        @Override
        public void close() {
            super.close();
            open.decrementAndGet();
        }
    }
}
