// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.faulty;

import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.osgi.service.component.annotations.Component;

/** A faulty engine, which throws an exception that the port does not allow. */
@Component(property = StorageEngine.NAME + "=broken")
public final class BrokenEngine implements StorageEngine {
    @Override
    public String name() {
        return "broken";
    }

    @Override
    public boolean durable() {
        return true;
    }

    @Override
    public Store open(StoreOptions options) {
        throw new IllegalStateException("a mistake of the engine");
    }
}
