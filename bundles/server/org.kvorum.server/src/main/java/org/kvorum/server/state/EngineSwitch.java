// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.EngineSwitchException;
import org.kvorum.api.member.StorageState;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.StorageEngines;
import org.kvorum.concurrent.Futures;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the data of a running member to another storage engine.
 *
 * <pre>
 *   1. create a store of the new engine                              | after a crash here, the old engine
 *   2. copy the records to it, and write new ones to both stores     | stays in use, and the new store
 *   3. save a state from which the new engine can start              | is deleted
 *   4. between two commits: write the new engine to the file engine <--- the switch takes effect
 *   5. use the new store in the backend                              | after a crash here, the new engine
 *   6. close the old store after its last reader, and delete it      | is in use, and the old store is deleted
 * </pre>
 *
 * Its state belongs to the apply loop.
 */
public final class EngineSwitch {
    private static final Logger LOG = LoggerFactory.getLogger(EngineSwitch.class);

    /** How long the caller waits for the deletion of the old store, which may have readers for a long time. */
    private static final Duration LEAVING_TIMEOUT = Duration.ofSeconds(5);

    /** A switch that makes the database larger must leave this part of its size free below the quota. */
    private static final int QUOTA_MARGIN_DIVISOR = 20;

    private static final long MIB = 1 << 20;

    private final Backend backend;
    private final StateFiles files;
    private final StorageEngines engines;
    private final EngineRecord record;
    private final Snapshots snapshots;
    private final LongSupplier appliedIndex;
    private final Limits limits;
    private final StateLoops loops;
    private final Consumer<Throwable> failure;

    private volatile @Nullable Run run;
    /** Whether a store is being created, possibly for a switch that was aborted. */
    private boolean making;

    /** A finished switch whose old store is not deleted yet, because it still has readers. */
    private @Nullable Run leaving;

    private boolean installing;

    /** Completes when the stores that snapshots have replaced are closed. */
    private CompletableFuture<Void> replaced = CompletableFuture.completedFuture(null);

    private final Object leaderTransfer = new Object();
    /** A new store that was not passed to the apply loop yet; guarded by {@code handover}. */
    private @Nullable Made made;

    private volatile boolean closed;

    /** The limits within which the data must stay, or the next write would raise the space alarm. */
    public interface Limits {
        /** Returns what the data budget lacks for an engine with this {@link Store#memoryBytesPerWrite}. */
        long missingHeapBytes(int bytesPerWrite, boolean durable);

        /** Returns the maximum size of the database; negative for no limit. */
        long quotaBytes();
    }

    private record Made(EngineStores target, Store store) {}

    /** A running switch. */
    private static final class Run {
        private final StorageEngine engine;
        private final CompletableFuture<Void> result;
        private volatile Backend.@Nullable Migration migration;

        Run(StorageEngine engine, CompletableFuture<Void> result) {
            this.engine = engine;
            this.result = result;
        }
    }

    /**
     * Creates an object without a running switch.
     *
     * @param files the files of the member, which a switch updates
     * @param failure called if it is unknown which engine holds the data
     */
    public EngineSwitch(
            Backend backend,
            StateFiles files,
            StorageEngines engines,
            EngineRecord record,
            Snapshots snapshots,
            LongSupplier appliedIndex,
            Limits limits,
            StateLoops loops,
            Consumer<Throwable> failure) {
        this.backend = backend;
        this.files = files;
        this.engines = engines;
        this.record = record;
        this.snapshots = snapshots;
        this.appliedIndex = appliedIndex;
        this.limits = limits;
        this.loops = loops;
        this.failure = failure;
    }

    /** Switches to the engine; any thread. */
    public CompletableFuture<Void> to(String name) {
        var result = new CompletableFuture<Void>();
        loops.apply().execute(() -> {
            var engine = engines.find(name);
            var refusal = refusal(name, engine.isPresent());
            if (refusal.isEmpty()) {
                begin(new Run(engine.orElseThrow(), result));
            } else {
                result.completeExceptionally(new EngineSwitchException(refusal.get()));
            }
        });
        return result;
    }

    /** Returns the state of the storage; any thread. */
    public StorageState state() {
        var now = run;
        var migration = now == null ? null : now.migration;
        // Read this size first: both grow, and the part in use must not exceed the whole.
        long sizeInUse = backend.sizeInUseBytes();
        return new StorageState(
                files.engine().name(),
                engines.names(),
                backend.durable(),
                backend.diskBytes(),
                backend.sizeBytes(),
                sizeInUse,
                now == null
                        ? Optional.empty()
                        : Optional.of(new StorageState.Progress(
                                now.engine.name(),
                                migration == null ? 0 : migration.recordsCopied(),
                                migration == null ? 0 : migration.fraction())));
    }

    /**
     * Aborts a running switch, because a snapshot of the leader will replace the state that is being copied. Apply loop
     * only.
     */
    public void installBegins() {
        installing = true;
        abort("this member was far behind and received a snapshot from the leader; switch again when it"
                + " has caught up");
    }

    /**
     * Called after the leader's snapshot is installed. {@code gone} completes when the replaced store is closed. Apply
     * loop only.
     */
    public void installed(CompletableFuture<Void> gone) {
        installing = false;
        replaced = CompletableFuture.allOf(replaced, gone);
    }

    /**
     * Aborts a running switch, completes pending responses, and rejects later switches. Call this after the apply loop
     * has stopped.
     */
    public void close() {
        Made lost;
        synchronized (leaderTransfer) {
            closed = true;
            lost = made;
            made = null;
        }
        if (lost != null) {
            loops.blocking().execute(() -> discard(lost.target(), lost.store()));
        }
        var running = run;
        abort("the member is stopping");
        if (running != null) {
            // This has no effect if abort() has failed the switch. If not, it was too late to abort: the new engine
            // holds the data.
            running.result.complete(null);
        }
        var left = leaving;
        if (left != null) {
            // The old store is closed with the others, and deleted at the next startup.
            left.result.complete(null);
        }
    }

    private Optional<String> refusal(String name, boolean known) {
        var running = run;
        if (!known) {
            return Optional.of("the storage engine \"" + name + "\" is not installed; installed engines: "
                    + String.join(", ", engines.names()));
        }
        if (running != null) {
            return Optional.of("a switch to the storage engine " + running.engine.name() + " is in progress");
        }
        if (files.engine().name().equals(name)) {
            return Optional.of("the storage engine " + name + " is already in use");
        }
        if (making) {
            return Optional.of("an aborted switch is still being cleaned up; try again shortly");
        }
        if (leaving != null) {
            return Optional.of("the old store of the last switch is still being read by a backup or by a member that is"
                    + " catching up; try again later");
        }
        if (installing || closed) {
            return Optional.of(
                    closed
                            ? "the member is stopping"
                            : "a snapshot from the leader is being installed; switch again later");
        }
        return Optional.empty();
    }

    private void begin(Run begun) {
        LOG.atInfo()
                .addKeyValue("from", files.engine().name())
                .addKeyValue("to", begun.engine.name())
                .log("switching the storage engine");
        var target = files.storesOf(begun.engine);
        run = begun;
        making = true;
        files.setNext(target);
        long index = appliedIndex.getAsLong();
        loops.blocking().execute(() -> {
            try {
                target.deleteAll();
                passToApplyLoop(begun, target, target.create(index));
            } catch (IOException | StorageException e) {
                loops.apply().execute(() -> {
                    making = false;
                    failed(begun, target, e);
                });
            }
        });
    }

    /**
     * Closes the store if the apply loop has ended: it drops its tasks, so only this task or {@link #close} can do it.
     */
    private void passToApplyLoop(Run begun, EngineStores target, Store store) {
        synchronized (leaderTransfer) {
            if (!closed) {
                made = new Made(target, store);
                loops.apply().execute(() -> copy(begun, target, store));
                return;
            }
        }
        discard(target, store);
    }

    private static void discard(EngineStores target, Store store) {
        store.close();
        delete(target);
    }

    private void copy(Run begun, EngineStores target, Store store) {
        synchronized (leaderTransfer) {
            made = null;
        }
        making = false;
        long missing = limits.missingHeapBytes(store.memoryBytesPerWrite(), begun.engine.durable());
        if (isRunning(begun) && 0 < missing) {
            abort("the new engine needs " + missing + " more bytes of heap for the keys; raise -Xmx, or delete keys");
        }
        if (!isRunning(begun)) {
            loops.blocking().execute(() -> discard(target, store));
            return;
        }
        var migration = backend.migrateTo(store, begun.engine.durable());
        begun.migration = migration;
        then(migration.copied(), begun, target, () -> secure(begun, target, migration));
    }

    /**
     * Makes the target durable up to the last snapshot of the log before it is used, because the log has no older
     * entries.
     */
    private void secure(Run begun, EngineStores target, Backend.Migration migration) {
        var secured = begun.engine.durable() ? backend.commit() : snapshots.takeNow();
        then(secured, begun, target, () -> cutOver(begun, target, migration));
    }

    private void cutOver(Run begun, EngineStores target, Backend.Migration migration) {
        var old = files.stores();
        var switched = migration.cutOver(() -> {
            requireQuota(migration.targetSizeBytes());
            record.write(begun.engine.name());
            files.use(target);
        });
        then(switched, begun, target, () -> switched(begun, old, migration));
    }

    /** The size in etcd's format depends on how the records fill its pages, so only the copy shows it. */
    private void requireQuota(long sizeBytes) {
        long quota = limits.quotaBytes();
        long needed = sizeBytes + sizeBytes / QUOTA_MARGIN_DIVISOR;
        if (0 <= quota && quota < needed && backend.sizeBytes() < sizeBytes) {
            throw new StorageException("the database has " + sizeBytes + " bytes in the new engine, and the quota is "
                    + quota + "; raise --quota-backend-bytes to at least " + Math.ceilDiv(needed, MIB) * MIB
                    + ", or delete and compact");
        }
    }

    private void switched(Run begun, EngineStores old, Backend.Migration migration) {
        run = null;
        files.setNext(null);
        leaving = begun;
        LOG.atInfo()
                .addKeyValue("from", old.engine().name())
                .addKeyValue("to", begun.engine.name())
                .addKeyValue("records", migration.recordsCopied())
                .log("switched the storage engine");
        loops.apply().schedule(LEAVING_TIMEOUT, () -> begun.result.complete(null));
        // Older stores, which snapshots have replaced, may also still have readers.
        var _ = CompletableFuture.allOf(migration.left(), replaced)
                .thenRun(() -> loops.blocking().execute(() -> {
                    delete(old);
                    settle(files.stores());
                    deleteSuperfluousSnapshots();
                    loops.apply().execute(() -> {
                        leaving = null;
                        begun.result.complete(null);
                    });
                }));
    }

    /** Runs the next task on the apply loop after the step has completed, or fails the switch. */
    private void then(CompletableFuture<Void> step, Run begun, EngineStores target, Runnable next) {
        var _ = step.whenComplete((done, error) -> loops.apply().execute(() -> {
            if (!isRunning(begun)) {
                return;
            }
            if (error == null) {
                next.run();
            } else {
                failed(begun, target, Futures.unwrap(error));
            }
        }));
    }

    private boolean isRunning(Run begun) {
        return run == begun;
    }

    private void failed(Run begun, EngineStores target, @Nullable Throwable error) {
        if (!isRunning(begun)) {
            return;
        }
        if (error instanceof EngineRecord.Uncertain) {
            end(begun, String.valueOf(error.getMessage()), error);
            failure.accept(error);
            return;
        }
        var migration = begun.migration;
        if (migration != null) {
            migration.abort("the switch has failed");
        }
        end(begun, error == null ? "" : String.valueOf(error.getMessage()), error);
        cleanUp(target);
    }

    private void abort(String reason) {
        var running = run;
        if (running == null) {
            return;
        }
        var migration = running.migration;
        if (migration == null) {
            // The store does not exist yet. The task that creates it checks whether the switch is still running.
            end(running, reason, null);
        } else if (migration.abort(reason)) {
            end(running, reason, null);
            cleanUp(files.storesOf(running.engine));
        }
    }

    private void end(Run ended, String reason, @Nullable Throwable cause) {
        run = null;
        files.setNext(null);
        var from = files.engine().name();
        var to = ended.engine.name();
        LOG.atWarn()
                .addKeyValue("from", from)
                .addKeyValue("to", to)
                .addKeyValue("error", reason)
                .log("failed to switch the storage engine");
        ended.result.completeExceptionally(new EngineSwitchException(
                "the switch from the storage engine " + from + " to " + to
                        + " failed, and the data stays in the old engine: " + reason,
                cause == null ? new StorageException(reason) : cause));
    }

    private void cleanUp(EngineStores target) {
        loops.blocking().execute(() -> {
            delete(target);
            deleteSuperfluousSnapshots();
        });
    }

    private static void delete(EngineStores stores) {
        try {
            stores.deleteAll();
        } catch (IOException e) {
            LOG.atWarn()
                    .setCause(e)
                    .addKeyValue("storage-engine", stores.engine().name())
                    .log("failed to delete an unused store; will retry at the next start");
        }
    }

    private static void settle(EngineStores stores) {
        try {
            stores.settle();
        } catch (IOException e) {
            LOG.atWarn()
                    .setCause(e)
                    .addKeyValue("storage-engine", stores.engine().name())
                    .log("failed to move the new store to its final location; will retry at the next start");
        }
    }

    private void deleteSuperfluousSnapshots() {
        try {
            if (!files.needSnapshot()) {
                files.snapshot().purge();
            }
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("failed to delete unused snapshots");
        }
    }
}
