// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.xodus;

import java.nio.file.Path;
import jetbrains.exodus.env.EnvironmentConfig;
import jetbrains.exodus.env.EnvironmentImpl;
import jetbrains.exodus.env.Environments;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreDirectory;
import org.kvorum.spi.storage.StoreOptions;
import org.osgi.service.component.annotations.Component;

/** Opens Xodus environments. */
@Component(property = StorageEngine.NAME + "=" + XodusEngine.ENGINE)
public final class XodusEngine implements StorageEngine {
    static final String ENGINE = "xodus";

    private static final int FORMAT = 1;

    /** Xodus has no type of exception for a directory that is in use. */
    private static final String LOCKED = "acquire environment lock";

    /**
     * The limit of open files, because connections need file descriptors too. By default, a large store would open 500
     * files.
     */
    private static final int OPEN_FILES_MAX = 50;

    private static final long LOG_FILE_KILOBYTES = 16 << 10;

    /**
     * The number of bytes read after a cache miss: larger pages slow down random reads, smaller ones sequential reads.
     * Xodus also copies a value byte by byte if it spans two pages, so they are much larger than a usual value.
     */
    private static final int CACHE_PAGE_BYTES = 32 << 10;

    /**
     * The operating system caches the files as well, so a part of the allowed memory is enough. Each cache miss
     * allocates a page, which the JVM's garbage collector copies while it is cached. A large cache makes the heap grow.
     */
    private static final int CACHE_DIVISOR = 4;

    /** The associativity of the cache; with a lower one, frequently used pages replace each other. */
    private static final int CACHE_WAYS = 4;

    /** Files with a lower percentage of live data are rewritten in the background. */
    private static final int UTILIZATION_MIN_PERCENT = 75;

    /** The maximum time in milliseconds that the writer waits for the background cleaner. */
    private static final int CLEANING_MILLIS_MAX = 100;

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
        var directory = options.directory();
        StoreDirectory.claim(directory, ENGINE, FORMAT);
        if (options.fsync()) {
            StoreDirectory.rewriteLastFile(directory, ".xd");
        }
        try {
            var environment = (EnvironmentImpl) Environments.newInstance(directory.toFile(), config(options));
            try {
                return new XodusStore(environment);
            } catch (RuntimeException e) {
                environment.close();
                throw e;
            }
        } catch (RuntimeException e) {
            throw refusal(directory, e);
        }
    }

    private static StorageException refusal(Path directory, RuntimeException cause) {
        var finding = "cannot open the store in " + directory + " (" + cause.getMessage() + ")";
        if (String.valueOf(cause.getMessage()).contains(LOCKED)) {
            return new StorageException(finding + ": stop the process that uses it", cause);
        }
        return XodusStore.isCorruption(cause, directory)
                ? new CorruptStoreException(finding, cause)
                : new StorageException(finding + ": check that its disk works and has free space", cause);
    }

    private static EnvironmentConfig config(StoreOptions options) {
        var config = new EnvironmentConfig()
                .setMemoryUsage(options.cacheBytesMax() / CACHE_DIVISOR)
                // the shared cache is static, and the first store in the process decides its size
                .setLogCacheShared(false)
                .setLogCachePageSize(CACHE_PAGE_BYTES)
                .setLogCacheGenerationCount(CACHE_WAYS)
                .setLogCacheOpenFilesCount(OPEN_FILES_MAX)
                .setLogFileSize(LOG_FILE_KILOBYTES)
                .setLogDurableWrite(options.fsync())
                // the operator decides where the directory is
                .setLogAllowRamDisk(true)
                .setLogAllowRemote(true)
                .setLogAllowRemovable(true)
                .setEnvGatherStatistics(false)
                .setEnvCloseForcedly(true)
                .setManagementEnabled(false)
                .setGcTransactionTimeout(CLEANING_MILLIS_MAX);
        config.setGcMinUtilization(UTILIZATION_MIN_PERCENT);
        config.setGcFileMinAge(1);
        // The stored amounts of garbage lack all deletions since Xodus last happened to save them.
        config.setGcUtilizationFromScratch(true);
        config.setGcFilesDeletionDelay(0);
        return config;
    }
}
