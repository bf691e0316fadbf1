// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.text.ErrorText;

/**
 * Copies a store in pieces between commits, and applies each commit to the records that are copied already. No queue is
 * needed: records after the current position are read later from a fresh view. The copy reaches the end because copying
 * is faster than writing.
 *
 * <p>The state is protected by the engine lock.
 */
final class StoreMigration implements Backend.Migration {
    private final OpenStore target;
    private final boolean durable;
    private final ReentrantLock engineLock;
    private final EventLoop loop;
    private final Host host;
    private final CopyPosition position;
    private final CompletableFuture<Void> copied = new CompletableFuture<>();
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private final LongSupplier expectedBytes;

    private volatile Stage stage = Stage.COPYING;
    /** Stops the copy, which would otherwise take the lock again and again before the aborting thread gets it. */
    private volatile boolean abortWanted;

    private final AtomicLong recordsCopied = new AtomicLong();
    private final AtomicLong bytesCopied = new AtomicLong();
    private @Nullable StorageException reason;

    private enum Stage {
        COPYING,
        FOLLOWING,
        OVER,
        ABORTED
    }

    /** The backend. Called while the engine lock is held. */
    interface Host {
        /** Returns the current store. */
        Store store();

        /** Returns the size that counts against the quota if the target is used. */
        long sizeBytesWith(DatabaseStore target);

        /** Makes the target the current store, with its first view. Completes when the old store is closed. */
        CompletableFuture<Void> use(OpenStore target, EngineView view, boolean durable);

        /** Called when the migration has succeeded or failed. */
        void ended();
    }

    StoreMigration(
            DatabaseStore target,
            boolean durable,
            ReentrantLock engineLock,
            EventLoop loop,
            int chunkRecordsMax,
            LongSupplier expectedBytes,
            Host host) {
        this.target = new OpenStore(target, loop);
        this.durable = durable;
        this.engineLock = engineLock;
        this.loop = loop;
        this.position = new CopyPosition(
                Math.min(chunkRecordsMax, CopyPosition.CHUNK_RECORDS_MAX), CopyPosition.CHUNK_BYTES_MAX);
        this.expectedBytes = expectedBytes;
        this.host = host;
    }

    void begin() {
        loop.execute(this::copyChunk);
    }

    private void copyChunk() {
        if (abortWanted) {
            return;
        }
        engineLock.lock();
        try {
            if (stage != Stage.COPYING) {
                return;
            }
            copy();
        } catch (RuntimeException | OutOfMemoryError e) {
            end(failure(e));
            return;
        } finally {
            engineLock.unlock();
        }
        if (stage == Stage.FOLLOWING) {
            copied.complete(null);
        } else {
            // enqueue the next piece after the commits that wait for the loop
            loop.execute(this::copyChunk);
        }
    }

    private void copy() {
        try (var view = host.store().view()) {
            var chunk = position.next(view);
            if (0 < chunk.size()) {
                target.store().write(chunk);
            }
            recordsCopied.addAndGet(chunk.size());
            bytesCopied.addAndGet(
                    chunk.writes().stream().mapToLong(StoreMigration::bytes).sum());
        }
        if (position.isAtEnd()) {
            stage = Stage.FOLLOWING;
        }
    }

    private static long bytes(WriteBatch.Write write) {
        var value = write.value();
        return SizeEstimate.recordBytes(write.key().length(), value == null ? 0 : value.length());
    }

    /** Applies a batch of the current store to the records that are already copied. */
    void follow(WriteBatch batch) {
        try {
            var copiedOnes = position.before(batch);
            if (0 < copiedOnes.size()) {
                target.store().write(copiedOnes);
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            end(failure(e));
        }
    }

    @Override
    public CompletableFuture<Void> copied() {
        return copied.copy();
    }

    @Override
    public CompletableFuture<Void> cutOver(Point point) {
        var done = new CompletableFuture<Void>();
        loop.execute(() -> {
            var failed = cutOverNow(point);
            Futures.complete(done, null, failed);
        });
        var _ = copied.whenComplete((_, failure) -> {
            if (failure != null) {
                done.completeExceptionally(failure);
            }
        });
        return done;
    }

    private @Nullable Throwable cutOverNow(Point point) {
        engineLock.lock();
        try {
            if (stage != Stage.FOLLOWING) {
                return stage == Stage.ABORTED ? reason : new StorageException("not everything is copied yet");
            }
            EngineView view = null;
            try {
                view = new EngineView(target);
                point.reached();
            } catch (IOException | RuntimeException e) {
                if (view != null) {
                    view.release();
                }
                end(failure(e));
                return e;
            }
            stage = Stage.OVER;
            host.ended();
            var _ = host.use(target, view, durable).thenRun(() -> left.complete(null));
            return null;
        } finally {
            engineLock.unlock();
        }
    }

    @Override
    public CompletableFuture<Void> left() {
        return left.copy();
    }

    @Override
    public boolean abort(String why) {
        return abort(new StorageException(why));
    }

    boolean abort(StorageException why) {
        abortWanted = true;
        engineLock.lock();
        try {
            if (stage == Stage.OVER) {
                return false;
            }
            end(why);
            return true;
        } finally {
            engineLock.unlock();
        }
    }

    private void end(StorageException why) {
        if (stage == Stage.ABORTED) {
            return;
        }
        stage = Stage.ABORTED;
        reason = why;
        host.ended();
        try {
            target.closeNow();
        } catch (RuntimeException e) {
            why.addSuppressed(e);
        }
        // No effect if the copy had completed before; then cutOver() reports the failure.
        copied.completeExceptionally(why);
    }

    private static StorageException failure(Throwable cause) {
        return cause instanceof StorageException failure
                ? failure
                : new StorageException("the copy has failed: " + ErrorText.of(cause), cause);
    }

    @Override
    public long targetSizeBytes() {
        return host.sizeBytesWith(target.store());
    }

    @Override
    public long recordsCopied() {
        return recordsCopied.get();
    }

    @Override
    public double fraction() {
        if (stage == Stage.FOLLOWING || stage == Stage.OVER) {
            return 1;
        }
        long done = bytesCopied.get();
        return done == 0 ? 0 : Math.min(1, (double) done / Math.max(done, expectedBytes.getAsLong()));
    }
}
