// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.faulty;

import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.osgi.service.component.annotations.Component;

/** An engine that refuses to open, with the exception of the port. */
@Component(property = StorageEngine.NAME + "=refusing")
public final class RefusingEngine implements StorageEngine {
    @Override
    public String name() {
        return "refusing";
    }

    @Override
    public boolean durable() {
        return true;
    }

    @Override
    public Store open(StoreOptions options) {
        throw new StorageException("this directory is not for me");
    }
}
