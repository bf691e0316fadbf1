// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.rocksdb;

import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreDirectory;
import org.kvorum.spi.storage.StoreOptions;
import org.osgi.service.component.annotations.Component;

/** Opens RocksDB databases. The native library is loaded with the first one. */
@Component(property = StorageEngine.NAME + "=" + RocksEngine.ENGINE)
public final class RocksEngine implements StorageEngine {
    static final String ENGINE = "rocksdb";

    private static final int FORMAT = 1;

    @Override
    public String name() {
        return ENGINE;
    }

    @Override
    public boolean durable() {
        return true;
    }

    @Override
    public Store open(StoreOptions options) {
        NativeLibrary.load();
        StoreDirectory.claim(options.directory(), ENGINE, FORMAT);
        if (options.fsync()) {
            // Only its write-ahead log: RocksDB writes a new manifest when it opens, and uses only synced tables.
            StoreDirectory.rewriteLastFile(options.directory(), ".log");
        }
        // A FileStore would need a mount point, which some containers do not show.
        return RocksStore.open(options, options.directory().toFile()::getUsableSpace);
    }
}
