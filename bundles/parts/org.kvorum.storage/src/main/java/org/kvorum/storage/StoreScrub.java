// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.ScrubPass;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.Store;

/** A pass over all buckets of the current store of a backend. */
final class StoreScrub implements ScrubPass {
    private final ReentrantLock engineLock;
    private final Supplier<Store> current;
    private final Queue<Bucket> buckets = new ArrayDeque<>();
    private final long sizeBytes;

    private @Nullable Store store;
    private Bytes position = Bytes.EMPTY;

    /** Writes may append records faster than they are read. So a bucket ends after all that it can have had. */
    private long bucketBytesMax;

    private long bucketBytes;

    /** @param current returns the store in use; called while the lock is held */
    StoreScrub(ReentrantLock engineLock, Supplier<Store> current, long sizeBytes) {
        this.engineLock = engineLock;
        this.current = current;
        this.sizeBytes = sizeBytes;
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public boolean isDone() {
        return store != null && buckets.isEmpty();
    }

    @Override
    public long step(long bytesMax) {
        engineLock.lock();
        try {
            var used = current.get();
            if (!used.equals(store)) {
                begin(used);
            }
            var step = used.scrub(buckets.element(), position, bytesMax);
            position = step.next();
            bucketBytes += step.bytes();
            if (position.isEmpty() || bucketBytesMax < bucketBytes) {
                buckets.remove();
                position = Bytes.EMPTY;
                bucketBytes = 0;
            }
            return step.bytes();
        } finally {
            engineLock.unlock();
        }
    }

    private void begin(Store used) {
        store = used;
        position = Bytes.EMPTY;
        bucketBytes = 0;
        // Twice the size, because an engine may store keys in less than their length.
        bucketBytesMax = 2 * used.diskBytes();
        buckets.clear();
        buckets.addAll(Bucket.all());
        buckets.add(SizeEstimate.BUCKET);
    }
}
