// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.memory;

import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.osgi.service.component.annotations.Component;

/** Stores all data in memory and does not use the directory. */
@Component(property = StorageEngine.NAME + "=" + MemoryEngine.ENGINE)
public final class MemoryEngine implements StorageEngine {
    static final String ENGINE = "memory";

    @Override
    public String name() {
        return ENGINE;
    }

    @Override
    public boolean durable() {
        return false;
    }

    @Override
    public Store open(StoreOptions options) {
        return new MemoryStore();
    }
}
