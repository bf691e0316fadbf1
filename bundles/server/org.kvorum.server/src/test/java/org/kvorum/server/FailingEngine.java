// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.storage.xodus.XodusEngine;

/** A Xodus engine that fails as on a full disk after a number of batches. */
public final class FailingEngine implements StorageEngine {
    private final StorageEngine engine = new XodusEngine();
    private volatile int batchesMax;
    private volatile boolean greedy;

    public FailingEngine(int batchesMax) {
        this.batchesMax = batchesMax;
    }

    /** Makes it need more memory for each key than any heap has. */
    public FailingEngine greedy() {
        greedy = true;
        return this;
    }

    public void heal() {
        batchesMax = Integer.MAX_VALUE;
    }

    @Override
    public String name() {
        return "failing";
    }

    @Override
    public boolean durable() {
        return true;
    }

    @Override
    public Store open(StoreOptions options) {
        return new FailingStore(engine.open(options));
    }

    private final class FailingStore extends ForwardingStore {
        private int batches;

        FailingStore(Store store) {
            super(store);
        }

        @Override
        public int memoryBytesPerWrite() {
            return greedy ? Integer.MAX_VALUE : super.memoryBytesPerWrite();
        }

        @Override
        public void write(WriteBatch batch) {
            if (batches++ >= batchesMax) {
                throw new StorageException("no space left on device");
            }
            super.write(batch);
        }
    }
}
