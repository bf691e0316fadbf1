// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.storage;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * A storage engine, registered as a service by its bundle. The service property {@value #NAME} equals {@link #name()}.
 * Thread-safe.
 */
@ConsumerType
public interface StorageEngine {
    /** Service property: the name of the engine. */
    String NAME = "kvorum.storage.engine";

    /** Returns the name for {@code --storage-engine}. */
    String name();

    /**
     * Returns whether data survives a crash once {@link Store#write} has returned. If not, the member rebuilds the
     * store from snapshot files and the log.
     */
    boolean durable();

    /**
     * Opens the store in the directory, creating it if the directory is missing or empty. Opening and closing an
     * existing store should not change its files.
     *
     * @throws StorageException if the directory contains other files, is corrupt, or is locked; the message says what
     *     to do
     */
    Store open(StoreOptions options);
}
