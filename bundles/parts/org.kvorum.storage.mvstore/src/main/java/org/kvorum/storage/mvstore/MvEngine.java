// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.mvstore;

import java.io.EOFException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.kvorum.api.storage.DamagedStoreException;
import org.kvorum.api.storage.StorageEngine;
import org.kvorum.api.storage.StorageException;
import org.kvorum.api.storage.Store;
import org.kvorum.api.storage.StoreDirectory;
import org.kvorum.api.storage.StoreOptions;
import org.osgi.service.component.annotations.Component;

/** Opens MVStore files. */
@Component(property = StorageEngine.NAME + "=" + MvEngine.ENGINE)
public final class MvEngine implements StorageEngine {
    static final String ENGINE = "mvstore";
    static final String FILE = "store.mv";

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
        StoreDirectory.claim(options.directory(), ENGINE, FORMAT);
        var name = options.directory().resolve(FILE).toAbsolutePath().toString();
        var file = new MvFile(settings(options), options.fsync());
        try {
            file.open(name, false, null);
            var store = new MVStore.Builder()
                    .adoptFileStore(file)
                    // only batches are committed: disable commits by time and by the amount of unsaved data
                    .autoCommitDisabled()
                    .autoCommitBufferSize(0)
                    .open();
            return opened(store, file);
        } catch (RuntimeException e) {
            // MVStore parses its directory of maps and chunks without checking it.
            throw refusal(name, e);
        }
    }

    private static Store opened(MVStore store, MvFile file) {
        try {
            store.setVersionsToKeep(0);
            // each chunk is synced before the next one is written, so the space of old chunks may be reused at once
            store.setRetentionTime(0);
            NewestChunk.check(store, file);
            return new MvStore(store, file);
        } catch (RuntimeException e) {
            store.closeImmediately();
            throw e;
        }
    }

    private static Map<String, Object> settings(StoreOptions options) {
        var settings = new HashMap<String, Object>();
        settings.put("cacheSize", (int) Math.max(1, Math.min(Integer.MAX_VALUE, options.cacheBytesMax() >> 20)));
        return settings;
    }

    private static StorageException refusal(String file, RuntimeException cause) {
        if (cause instanceof MVStoreException known && known.getErrorCode() == DataUtils.ERROR_FILE_LOCKED) {
            return new StorageException(
                    "cannot open the store " + file + ": another process, or this one, has it open; stop that first",
                    cause);
        }
        var finding = "cannot open the store " + file + " (" + cause.getMessage() + ")";
        return cause.getCause() instanceof IOException failure && !(failure instanceof EOFException)
                ? new StorageException(finding + ": check that its disk works and has free space", cause)
                : new DamagedStoreException(finding, cause);
    }
}
