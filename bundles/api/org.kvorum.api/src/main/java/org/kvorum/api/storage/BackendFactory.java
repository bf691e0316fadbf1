// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

import java.util.function.Consumer;
import org.kvorum.api.env.Environment;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.Store;
import org.osgi.annotation.versioning.ProviderType;

/** Opens backends on stores. */
@ProviderType
public interface BackendFactory {
    /** Returns a factory whose backends record their metrics in this registry. The default records none. */
    default BackendFactory measuredBy(Metrics metrics, Environment environment) {
        return this;
    }

    /**
     * Opens a backend on a store, and closes the store with it.
     *
     * @param durable whether the engine of the store is durable
     * @param commitLoop writes the batches to the store; may block; the caller owns it and closes it after the backend
     * @param corruption receives each corruption that is found in this store or one that replaces it, before the
     *     exception is thrown. Called on the thread that has found it, possibly by several concurrently; must not block
     */
    Backend open(
            Store store,
            boolean durable,
            BackendOptions options,
            EventLoop commitLoop,
            Consumer<CorruptStoreException> corruption);

    /** Opens a backend that reports corruption only to the caller that finds it. */
    default Backend open(Store store, boolean durable, BackendOptions options, EventLoop commitLoop) {
        return open(store, durable, options, commitLoop, corruption -> {});
    }
}
