// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.kvorum.spi.storage.StorageException;
import org.rocksdb.RocksDBException;

/**
 * Lets calls into native code pass until it is closed. A native object that is used after it was freed would crash the
 * process. Thread-safe.
 */
final class Gate {
    private final Path directory;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private boolean closed;

    /** A call into RocksDB. */
    @FunctionalInterface
    interface Call<T extends @Nullable Object> {
        T run() throws RocksDBException, IOException;
    }

    Gate(Path directory) {
        this.directory = directory;
    }

    /**
     * Returns the result of the call.
     *
     * @param action for the message of a failure, such as "read"
     * @throws StorageException if the call fails, or the gate is closed
     */
    <T extends @Nullable Object> T pass(String action, Call<T> call) {
        lock.readLock().lock();
        try {
            if (closed) {
                throw RocksErrors.closed(directory);
            }
            return call.run();
        } catch (RocksDBException e) {
            throw RocksErrors.of(action, directory, e);
        } catch (IOException e) {
            throw RocksErrors.of(action, directory, e);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Waits for the running calls, and frees the native objects. A second call only waits for the first. */
    void close(Runnable free) {
        lock.writeLock().lock();
        try {
            if (!closed) {
                closed = true;
                free.run();
            }
        } finally {
            lock.writeLock().unlock();
        }
    }
}
