// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.StoreOptions;
import org.osgi.annotation.versioning.ProviderType;

/** The engine that keeps its store in etcd's database file, on the member's disk. Thread-safe. */
@ProviderType
public interface DatabaseEngine extends StorageEngine {
    /** Returns the engine on a disk. Other engines use the file system themselves, and are returned unchanged. */
    static StorageEngine on(StorageEngine engine, Disk disk) {
        return engine instanceof DatabaseEngine database ? database.on(disk) : engine;
    }

    /** Returns this engine with the files of all its stores on the disk. */
    DatabaseEngine on(Disk disk);

    /** Opens a store, with hints that save it from reading all pages. */
    DatabaseStore open(StoreOptions options, Hints hints);

    /**
     * Checks a database file of etcd completely, and opens it in place as a store.
     *
     * @param findings of an earlier check of this file, which may replace that of this call; {@code null} if there was
     *     none
     * @param options its directory is the one into which the caller moves the file, while the store is open
     * @throws CorruptStoreException if the file is corrupt
     * @throws StorageException if it cannot be opened
     */
    DatabaseStore adopt(Path database, @Nullable Findings findings, StoreOptions options, Hints hints);

    /** What a check has learned about a database file, such as the checksums of its pages. It can be used only once. */
    @ProviderType
    interface Findings {}
}
