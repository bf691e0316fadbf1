// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageException;

/**
 * The places of all records. Replaced as a whole, so that readers never see a record twice or miss one.
 *
 * <pre>
 *   older                                                                  newer
 *   engine's view  |  flushing, being committed  |  active, receives new writes
 * </pre>
 *
 * <p>The sizes belong to the engine's view.
 */
record BackendState(Buffer active, @Nullable Buffer flushing, EngineView engine, Sizes sizes) {
    /** Returns the buffered value, {@link BucketBuffer#DELETED}, or {@code null} if the buffers do not have the key. */
    @Nullable
    Bytes get(Bucket bucket, Bytes key, int upTo) {
        var value = active.get(bucket, key, upTo);
        return value != null || flushing == null ? value : flushing.get(bucket, key, Integer.MAX_VALUE);
    }

    /** Returns whether the buffers may have the key or a smaller one. */
    boolean reachesDownTo(Bucket bucket, Bytes key) {
        return active.reachesDownTo(bucket, key) || (flushing != null && flushing.reachesDownTo(bucket, key));
    }

    /** Returns the last applied entry in the buffers, or {@code null} if they have none. */
    @Nullable
    AppliedPosition applied() {
        var newest = active.applied();
        return newest != null || flushing == null ? newest : flushing.applied();
    }

    int writes() {
        return active.writes() + (flushing == null ? 0 : flushing.writes());
    }

    long inUseBytes() {
        return sizes.inUseBytes(keyBytes());
    }

    long allocatedBytes() {
        return sizes.allocatedBytes(keyBytes());
    }

    long pendingBytes() {
        return active.pendingBytes() + (flushing == null ? 0 : flushing.pendingBytes());
    }

    private long keyBytes() {
        return active.keyBytes() + (flushing == null ? 0 : flushing.keyBytes());
    }

    /** Completes the pending commits, exceptionally if there is a reason. */
    void end(@Nullable StorageException reason) {
        end(active, reason);
        if (flushing != null) {
            end(flushing, reason);
        }
    }

    private static void end(Buffer buffer, @Nullable StorageException reason) {
        if (reason == null) {
            buffer.done().complete(null);
        } else {
            buffer.done().completeExceptionally(reason);
        }
    }
}
