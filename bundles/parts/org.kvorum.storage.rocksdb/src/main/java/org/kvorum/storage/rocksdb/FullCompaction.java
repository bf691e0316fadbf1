// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.rocksdb;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;

/**
 * Rewrites all files without their garbage. RocksDB does that only in one blocking call, so the call has its own
 * thread, and batches are written meanwhile.
 */
final class FullCompaction implements AutoCloseable {
    private static final long STEP_MILLIS = 100;

    private final CompactRangeOptions options = new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
    private final CountDownLatch ended = new CountDownLatch(1);
    private final CompletableFuture<Optional<RocksDBException>> failure = new CompletableFuture<>();

    private FullCompaction() {}

    static FullCompaction start(Database database) {
        var compaction = new FullCompaction();
        var thread = new Thread(() -> compaction.run(database), "kvorum-rocksdb-compaction");
        thread.setDaemon(true);
        thread.start();
        return compaction;
    }

    private void run(Database database) {
        try {
            for (var family : database.families()) {
                database.rocks().compactRange(family, null, null, options);
            }
            failure.complete(Optional.empty());
        } catch (RocksDBException e) {
            failure.complete(Optional.of(e));
        } catch (RuntimeException | Error e) {
            failure.completeExceptionally(e);
        } finally {
            ended.countDown();
        }
    }

    /** Waits for a tenth of a second, and returns whether the compaction has ended. */
    boolean awaitBriefly() {
        try {
            return ended.await(STEP_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Throws the failure of a compaction that has ended. */
    void check() throws RocksDBException {
        var thrown = failure.join();
        if (thrown.isPresent()) {
            throw thrown.get();
        }
    }

    /** Cancels the compaction, and waits until it does not use the database any more. */
    @Override
    public void close() {
        try (options) {
            options.setCanceled(true);
            failure.join();
        }
    }
}
