// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.faulty;

import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** An engine with the name of a working one, whose component cannot be created: a service without an object. */
@Component(property = StorageEngine.NAME + "=memory")
public final class StillbornEngine implements StorageEngine {
    /** Always throws. */
    @Activate
    public StillbornEngine() {
        throw new IllegalStateException("this engine is never activated");
    }

    @Override
    public String name() {
        return "memory";
    }

    @Override
    public boolean durable() {
        return true;
    }

    @Override
    public Store open(StoreOptions options) {
        throw new AssertionError("this engine cannot be created");
    }
}
