// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.BackendOptions;
import org.kvorum.api.storage.Conversion;
import org.kvorum.api.storage.DatabaseSize;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.api.storage.ScrubPass;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/**
 * A backend that buffers writes ({@link WriteBuffers}) and commits them to an engine in batches. Readers see both,
 * without a lock.
 *
 * <p>{@code engineLock} is held while the engine writes, and while a store is replaced; only tasks of the commit loop,
 * migrations, the steps of a scrub and {@link #close()} take it.
 *
 * <p>Batched commits behind a read buffer follow etcd's backend.
 */
public final class BufferedBackend implements Backend {
    /** How long a defragmentation waits for the readers of an older state. */
    private static final Duration READERS_WAIT = Duration.ofSeconds(30);

    private final BackendOptions options;
    private final EventLoop commitLoop;
    private final BackendSeries series;
    private final Consumer<CorruptStoreException> corruption;
    private final FailPoints failPoints;
    /** Fair, because a copy takes it again after each piece, while the apply loop may wait. */
    private final ReentrantLock engineLock = new ReentrantLock(/* fair= */ true);

    private final WriteBuffers buffers;
    private final Bytes foundStamp;
    private final OptionalLong uncheckedKeyRecords;

    private volatile boolean durable;
    private volatile OpenStore store;
    private volatile AppliedPosition found;
    /** Protected by {@code engineLock}. */
    private SizeEstimate accounts;

    /** Completes when all views of the engine before the current one are closed. Protected by {@code engineLock}. */
    private CompletableFuture<Void> olderViews = CompletableFuture.completedFuture(null);

    /**
     * The growth of the file by a running defragmentation. Like the temporary file of etcd, it does not count.
     * Protected by {@code engineLock}.
     */
    private long temporaryBytes;

    /** Set while the backend is usable, cleared while holding {@code engineLock}. */
    private volatile @Nullable StoreMigration migration;

    /** Set while the store is a {@link Conversion}, which takes no commits. Protected by {@code engineLock}. */
    private @Nullable RunningConversion conversion;

    /** Replaced stores that still have open views. */
    private final Set<OpenStore> retired = ConcurrentHashMap.newKeySet();

    /** Opens a backend that records no metrics. It closes the store. */
    public BufferedBackend(Store store, boolean durable, BackendOptions options, EventLoop commitLoop) {
        this(store, durable, options, commitLoop, BackendSeries.none(), corruption -> {}, FailPoints.NONE);
    }

    BufferedBackend(
            Store store,
            boolean durable,
            BackendOptions options,
            EventLoop commitLoop,
            BackendSeries series,
            Consumer<CorruptStoreException> corruption,
            FailPoints failPoints) {
        this.failPoints = failPoints;
        this.corruption = corruption;
        this.durable = durable;
        this.options = options;
        this.commitLoop = commitLoop;
        this.series = series;
        var prepared = prepared(store);
        conversion = prepared.conversion();
        this.store = prepared.store();
        found = prepared.applied();
        accounts = prepared.accounts();
        foundStamp = accounts.foundStamp();
        uncheckedKeyRecords = accounts.uncheckedKeys();
        buffers = new WriteBuffers(options, commitLoop, prepared, found, this::flush);
    }

    private PreparedStore prepared(Store opened) {
        return PreparedStore.of(
                new OpenStore(checked(opened, durable), commitLoop),
                opened instanceof Conversion begun
                        ? new RunningConversion(begun, checked(begun.target(), durable))
                        : null);
    }

    private ReportingStore checked(Store opened, boolean hasFiles) {
        return new ReportingStore(RereadingStore.of(opened, hasFiles), this::corrupt);
    }

    @Override
    public void put(Bucket bucket, Bytes key, Bytes value) {
        buffers.write(bucket, key, value);
    }

    @Override
    public void putGenerated(int count, IntFunction<WriteBatch.Write> records) {
        buffers.write(new GeneratedRecords(count, records));
    }

    @Override
    public int memoryBytesPerWrite() {
        return store.store().memoryBytesPerWrite();
    }

    @Override
    public void delete(Bucket bucket, Bytes key) {
        buffers.write(bucket, key, BucketBuffer.DELETED);
    }

    @Override
    public void applied(long index, long term) {
        buffers.applied(index, term);
    }

    @Override
    public long consistentIndex() {
        return found.index();
    }

    @Override
    public long consistentTerm() {
        return found.term();
    }

    @Override
    public CompletableFuture<Void> commit() {
        return buffers.commit();
    }

    @Override
    public CompletableFuture<Void> writeBehind(WriteBatch batch) {
        return buffers.writeBehind(batch);
    }

    @Override
    public CompletableFuture<Void> stamp(Bytes stamp) {
        return buffers.writeBehind(new WriteBatch().put(SizeEstimate.BUCKET, SizeEstimate.STAMP, stamp));
    }

    @Override
    public Bytes foundStamp() {
        return foundStamp;
    }

    @Override
    public OptionalLong uncheckedKeyRecords() {
        return uncheckedKeyRecords;
    }

    @Override
    public void holdCommits() {
        buffers.hold(true);
    }

    @Override
    public void resumeCommits() {
        buffers.hold(false);
    }

    @Override
    public int pendingWrites() {
        return buffers.state().writes();
    }

    @Override
    public long pendingBytes() {
        return buffers.state().pendingBytes();
    }

    @Override
    public @Nullable Bytes get(Bucket bucket, Bytes key) {
        while (true) {
            buffers.checkUsable();
            var now = buffers.state();
            if (bucket.equals(Bucket.META)) {
                var applied = now.applied();
                var value = applied == null ? null : applied.get(key);
                if (value != null) {
                    return value;
                }
            }
            var buffered = now.get(bucket, key, Integer.MAX_VALUE);
            if (buffered != null) {
                return BucketBuffer.isDeleted(buffered) ? null : buffered;
            }
            var engine = now.engine();
            // otherwise a commit has replaced the state: retry
            if (engine.acquire()) {
                try {
                    return engine.view().get(bucket, key);
                } finally {
                    engine.release();
                }
            }
        }
    }

    @Override
    public StoreView view() {
        while (true) {
            buffers.checkUsable();
            var now = buffers.state();
            if (now.engine().acquire()) {
                // read the index first, so that it is not ahead of the writes
                var applied = now.applied();
                return new MergedView(now, applied, now.active().sequence(), series);
            }
        }
    }

    @Override
    public long sizeBytes() {
        return buffers.state().allocatedBytes();
    }

    @Override
    public long sizeInUseBytes() {
        return buffers.state().inUseBytes();
    }

    @Override
    public long diskBytes() {
        while (true) {
            var asked = store;
            long bytes = asked.diskBytes();
            // otherwise the store may have been closed during the call: retry
            if (asked == store) {
                return bytes;
            }
        }
    }

    @Override
    public CompletableFuture<Void> defragment() {
        for (var point : List.of(FailPoint.DEFRAG_OPEN_FILE_ERROR, FailPoint.DEFRAGDB_FAIL)) {
            var failure = failPoints.failure(point);
            if (failure != null) {
                return CompletableFuture.failedFuture(new StorageException(failure));
            }
        }
        long start = series.now();
        var committed = commit();
        series.defragmentationBegun();
        return committed
                .thenCompose(_ -> {
                    var done = new CompletableFuture<Void>();
                    commitLoop.execute(() -> reclaim(done, /* begun= */ false));
                    return done;
                })
                .whenComplete((done, failure) -> series.defragmentationOver(start));
    }

    @Override
    public ScrubPass scrub() {
        return new StoreScrub(engineLock, this::usableStore, diskBytes());
    }

    private Store usableStore() {
        buffers.checkUsable();
        return store.store();
    }

    @Override
    public Successor prepare(Store next) {
        return prepared(next);
    }

    @Override
    public CompletableFuture<Void> replaceBy(Successor successor) {
        var next = (PreparedStore) successor;
        var reason = "the store was replaced during the copy";
        abortMigration(reason);
        OpenStore old;
        BackendState last;
        engineLock.lock();
        try {
            // a new migration may have started and copied records meanwhile
            abortMigration(reason);
            buffers.checkUsable();
            next.taken();
            old = store;
            retired.add(old);
            store = next.store();
            found = next.applied();
            accounts = next.accounts();
            conversion = next.conversion();
            temporaryBytes = 0;
            last = buffers.restartWith(next, found);
        } finally {
            engineLock.unlock();
        }
        last.end(null);
        return leave(old, last.engine());
    }

    /** Releases a replaced store; completes when its last view is closed and the store is closed. */
    private CompletableFuture<Void> leave(OpenStore old, EngineView view) {
        var gone = old.closed().thenRun(() -> retired.remove(old));
        view.release();
        old.release();
        return gone;
    }

    @Override
    public Migration migrateTo(Store target, boolean targetDurable) {
        var begun = new StoreMigration(
                checked(target, targetDurable),
                targetDurable,
                engineLock,
                commitLoop,
                options.batchLimit(),
                () -> buffers.state().sizes().inUseBytes(0),
                new MigrationHost());
        buffers.whileUsable(() -> {
            if (migration != null) {
                throw new IllegalStateException("a migration is in progress");
            }
            migration = begun;
        });
        begun.begin();
        return begun;
    }

    private void abortMigration(String reason) {
        var running = migration;
        if (running != null) {
            running.abort(reason);
        }
    }

    /** Continues with a store of the same content. Completes when the old one is closed. */
    private CompletableFuture<Void> continueWith(OpenStore target, EngineView view, boolean targetDurable) {
        var old = store;
        retired.add(old);
        store = target;
        conversion = null;
        durable = targetDurable;
        if (old.store().reclaimsByItself()) {
            // No defragmentation has ever reset the estimate.
            accounts.shrink();
        }
        temporaryBytes = 0;
        var last = buffers.continueWith(view, sizes());
        return leave(old, last);
    }

    private final class MigrationHost implements StoreMigration.Host {
        @Override
        public Store store() {
            return usableStore();
        }

        @Override
        public long sizeBytesWith(DatabaseStore target) {
            var state = buffers.state();
            long pending = state.inUseBytes() - state.sizes().inUseBytes(0);
            return pending
                    + target.databaseSize()
                            .map(DatabaseSize::bytes)
                            .orElse(accounts.sizes().inUseBytes(0));
        }

        @Override
        public CompletableFuture<Void> use(OpenStore target, EngineView view, boolean targetDurable) {
            return continueWith(target, view, targetDurable);
        }

        @Override
        public void ended() {
            migration = null;
        }
    }

    @Override
    public CorruptStoreException corrupt(CorruptStoreException finding) {
        corruption.accept(finding);
        return finding;
    }

    @Override
    public boolean durable() {
        return durable;
    }

    @Override
    public void close() {
        abortMigration("the backend is closed");
        // Run this on the caller's thread: the commit loop may have stopped, or use the same thread in a simulation.
        engineLock.lock();
        try {
            if (!buffers.close()) {
                return;
            }
            try {
                if (buffers.isUsable()) {
                    flushRest();
                }
            } finally {
                buffers.end(new StorageException("the backend is closed"));
                // abort a migration that has started meanwhile; no other one can start now
                abortMigration("the backend is closed");
                buffers.state().engine().release();
                closeStores();
            }
        } finally {
            engineLock.unlock();
        }
    }

    /** Closes the stores on the caller's thread, because the commit loop may have stopped. */
    private void closeStores() {
        var rest = new ArrayList<>(retired);
        rest.add(store);
        rest.forEach(OpenStore::closeNow);
    }

    private void flush() {
        if (flushStep()) {
            commitLoop.execute(this::flush);
        }
    }

    /** Writes the flushing buffer, or a piece of the conversion before it. Returns whether to call it again. */
    private boolean flushStep() {
        engineLock.lock();
        try {
            var buffer = buffers.state().flushing();
            if (buffer == null || !buffers.isUsable()) {
                return false;
            }
            if (conversion != null) {
                convertPiece(conversion);
                return true;
            }
            flush(buffer);
            return false;
        } finally {
            engineLock.unlock();
        }
    }

    private void convertPiece(RunningConversion running) {
        try {
            if (running.copyPiece(buffers.state().engine().view())) {
                var target = new OpenStore(running.target(), commitLoop);
                var view = new EngineView(target);
                running.finish();
                var _ = continueWith(target, view, durable);
            }
        } catch (RuntimeException e) {
            throw fail(e, "");
        } catch (Error e) {
            fail(e, "");
            throw e;
        }
    }

    private void flushRest() {
        flushFully();
        buffers.sealRest();
        flushFully();
    }

    private void flushFully() {
        boolean more = true;
        while (more) {
            more = flushStep();
        }
    }

    private void flush(Buffer buffer) {
        try {
            long start = series.now();
            failPoints.reach(FailPoint.BEFORE_START_DB_TXN);
            var batch = Flush.batch(buffer, accounts, buffers.state().engine().view(), failPoints);
            failPoints.reach(FailPoint.AFTER_START_DB_TXN);
            long prepared = series.now();
            failPoints.reach(FailPoint.BEFORE_COMMIT);
            store.store().write(batch);
            failPoints.reach(FailPoint.AFTER_COMMIT);
            series.written(prepared);
            follow(batch);
            series.committed(start);
            renewView(true);
        } catch (RuntimeException e) {
            throw fail(e, buffer.origin());
        } catch (Error e) {
            fail(e, buffer.origin());
            throw e;
        }
        buffer.done().complete(null);
    }

    private void follow(WriteBatch batch) {
        var running = migration;
        if (running != null) {
            running.follow(batch);
        }
    }

    /**
     * Lets readers see the current content of the engine.
     *
     * @param flushed whether the flushing buffer was written; a new one may start directly afterwards
     */
    private void renewView(boolean flushed) {
        var fresh = new EngineView(store);
        var old = buffers.renewView(fresh, sizes(), flushed);
        old.release();
        olderViews = CompletableFuture.allOf(olderViews, old.closed());
    }

    private Sizes sizes() {
        return Sizes.of(store.store(), accounts, temporaryBytes);
    }

    /** Stops the backend after a failed write: the buffered data cannot be made durable any more. */
    private StorageException fail(Throwable cause, String origin) {
        // Never advise to skip entries here: they are not the cause of a disk error, and the members would differ.
        var advice = "; check the disk and its free space, then restart the member";
        var failure = cause instanceof CorruptStoreException finding
                ? finding
                : new StorageException(
                        "writing to the store has failed" + origin + ": " + cause.getMessage() + advice, cause);
        var running = migration;
        buffers.end(failure);
        if (running != null) {
            running.abort(failure);
        }
        return failure;
    }

    /**
     * Runs the next step of a defragmentation when no reader holds space that the steps before have freed. One that has
     * begun continues even after its caller has timed out, because its steps may have grown the file.
     */
    private void reclaim(CompletableFuture<Void> done, boolean begun) {
        CompletableFuture<Void> readers;
        engineLock.lock();
        try {
            buffers.checkUsable();
            renewView(false);
            readers = olderViews.copy();
        } catch (StorageException e) {
            done.completeExceptionally(e);
            return;
        } finally {
            engineLock.unlock();
        }
        var timer = commitLoop.schedule(
                READERS_WAIT,
                () -> (begun && !readers.isDone() ? done : readers)
                        .completeExceptionally(new StorageException(
                                "the database was not defragmented: a reader, such as a backup or a snapshot for another member, has held an older state of it for "
                                        + READERS_WAIT.toSeconds() + " s; "
                                        + (begun ? "the defragmentation continues" : "try again")
                                        + " when the reader has finished")));
        var _ = readers.whenComplete((closed, timeout) -> commitLoop.execute(() -> {
            timer.cancel();
            reclaimAfterReaders(done, timeout);
        }));
    }

    private void reclaimAfterReaders(CompletableFuture<Void> done, @Nullable Throwable timeout) {
        try {
            if (timeout != null) {
                done.completeExceptionally(timeout);
            } else if (reclaimPiece()) {
                commitLoop.execute(() -> reclaim(done, /* begun= */ true));
            } else {
                done.complete(null);
            }
        } catch (StorageException e) {
            done.completeExceptionally(e);
        }
    }

    private long fileBytes() {
        return store.store().databaseSize().map(DatabaseSize::bytes).orElse(0L);
    }

    private boolean reclaimPiece() {
        engineLock.lock();
        try {
            buffers.checkUsable();
            if (conversion != null) {
                convertPiece(conversion);
                return true;
            }
            failPoints.reach(FailPoint.DEFRAG_BEFORE_COPY);
            long counted = fileBytes() - temporaryBytes;
            temporaryBytes = 0;
            if (store.store().reclaim()) {
                temporaryBytes = Math.max(0, fileBytes() - counted);
                return true;
            }
            failPoints.reach(FailPoint.DEFRAG_BEFORE_RENAME);
            accounts.shrink();
            // In a file that counts itself, this write would only take new pages. The next commit stores the counters.
            if (store.store().databaseSize().isEmpty()) {
                var batch = new WriteBatch();
                accounts.writeTo(batch, null);
                try {
                    store.store().write(batch);
                    follow(batch);
                } catch (RuntimeException | Error e) {
                    fail(e, "");
                    throw e;
                }
            }
            renewView(false);
            return false;
        } finally {
            engineLock.unlock();
        }
    }
}
