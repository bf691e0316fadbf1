// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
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
     * Returns this engine with its files on the disk. The default ignores the disk, for engines on a library that uses
     * the file system itself.
     *
     * @param disk used by all stores that the returned engine opens
     */
    default StorageEngine on(Disk disk) {
        return this;
    }

    /**
     * Opens the store in the directory, creating it if the directory is missing or empty. Opening and closing an
     * existing store should not change its files.
     *
     * @throws StorageException if the directory contains other files, is corrupt, or is locked; the message says what
     *     to do
     */
    Store open(StoreOptions options);

    /**
     * Checks a database file of etcd completely, and opens it in place as a store. Only an engine that keeps its store
     * in such a file can do that; the default returns empty, and the member then copies the records into a new store.
     *
     * @param findings of an earlier check of this file, which may replace that of this call; {@code null} if there was
     *     none
     * @param options its directory is the one into which the caller moves the file, while the store is open
     * @throws CorruptStoreException if the file is corrupt
     * @throws StorageException if it cannot be opened
     */
    default Optional<Store> adopt(Path database, @Nullable Findings findings, StoreOptions options) {
        return Optional.empty();
    }

    /**
     * What a check has learned about a database file, such as the checksums of its pages. Only the engine of that
     * format can use it, and only once.
     */
    @ConsumerType
    interface Findings {}
}
