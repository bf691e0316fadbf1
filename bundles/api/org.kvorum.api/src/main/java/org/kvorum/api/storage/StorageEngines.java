// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

import java.util.List;
import java.util.Optional;
import org.kvorum.spi.storage.StorageEngine;
import org.osgi.annotation.versioning.ConsumerType;

/** The storage engines that are installed now; bundles may add and remove some. Thread-safe. */
@FunctionalInterface
@ConsumerType
public interface StorageEngines {
    /** Returns the engines there are now. */
    List<StorageEngine> all();

    /** Returns the engine of the name, if there is one. */
    default Optional<StorageEngine> find(String name) {
        return all().stream().filter(engine -> engine.name().equals(name)).findFirst();
    }

    /** Returns the names of the engines there are now, sorted. */
    default List<String> names() {
        return all().stream().map(StorageEngine::name).distinct().sorted().toList();
    }
}
