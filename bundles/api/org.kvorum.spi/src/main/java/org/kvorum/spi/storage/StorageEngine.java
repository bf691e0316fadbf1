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

    /** Returns the name for {@code --storage-engine}. It matches {@code [a-z][a-z0-9-]*}. */
    String name();

    /**
     * Returns whether data survives a crash once {@link Store#write} has returned. If not, the member rebuilds the
     * store from snapshot files and the log.
     */
    boolean durable();

    /**
     * Opens the store in the directory, creating it if the directory is missing or empty. Opening and closing an
     * existing store should not change its files. Several stores may be open at the same time, in different
     * directories.
     *
     * <p>A durable engine does this, in this order:
     *
     * <ol>
     *   <li>It calls {@link StoreDirectory#claim}, before it creates any file.
     *   <li>It locks the store until {@link Store#close}, against other processes and against its own. The lock must
     *       end with a killed process, so the mere existence of a file is not a lock. Use
     *       {@link java.nio.channels.FileChannel#tryLock()} on an empty file. That returns {@code null} if another
     *       process has the lock, and throws {@link java.nio.channels.OverlappingFileLockException} if this one has.
     *   <li>It recovers from a crash, and removes what an unfinished write has left, so that later batches do not
     *       follow an incomplete one.
     * </ol>
     *
     * <p>A copy of the directory must open at another path, also if it was made between two writes to an open store.
     *
     * @throws CorruptStoreException if the files are corrupt; an engine may instead throw this when the corrupt record
     *     is read
     * @throws StorageException if the path is not a directory, contains other files, or is locked; none of these is a
     *     {@code CorruptStoreException}. The message contains the path, and says what to do. The files, and a store
     *     that has them open, are not affected
     */
    Store open(StoreOptions options);
}
