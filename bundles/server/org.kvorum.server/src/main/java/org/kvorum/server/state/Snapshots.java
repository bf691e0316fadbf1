// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.storage.Backend;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.Futures;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.log.LogWriter;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.storage.StorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots, so that old log entries can be deleted. After a number of entries, it makes the state durable,
 * writes a snapshot record to the log, and deletes older entries. To make the state durable, it commits a durable
 * engine, and writes a backend snapshot for an in-memory engine. During a switch between the two kinds, it does both.
 *
 * <p>The order matters: first the durable state, then the {@code .snap} file and the record, then the deletion.
 * Snapshots start on the apply loop, one at a time.
 */
public final class Snapshots {
    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

    /** A backend snapshot may be at most this many times larger than the log since the last one. */
    private static final int SNAPSHOT_TO_LOG_RATIO_MAX = 8;

    private static final int SNAPSHOTS_KEPT = 2;

    private final ServerSettings options;
    private final MemoryBudget memory;
    private final Backend backend;
    private final StateFiles files;
    private final LogWriter logWriter;
    private final StateLoops loops;
    private final Context context;
    private final Consumer<Throwable> failure;

    private long lastIndex;
    /**
     * The index of the last snapshot that has a record in the log. It is lower than {@link #lastIndex} if a later
     * snapshot could not be saved.
     */
    private long recordedIndex;

    private long bytes;
    /** The last entry that is applied and visible. */
    private Snapshot applied;

    private boolean busy;
    /** The response to {@link #takeNow} calls that arrived while a snapshot was being taken. */
    private @Nullable CompletableFuture<Void> wanted;

    /** Access to the rest of the member. */
    public interface Context {
        /** Returns the applied configuration. Apply loop. */
        ConfState confState();

        /** Returns the members in the format that older versions of etcd need to start from a snapshot. Apply loop. */
        Bytes legacyStore();

        /** Called when the state at the index is on disk. May block. */
        void stateSaved(long index);

        /** Called with the new snapshot, and the index up to which the log in memory can be compacted. */
        void taken(Snapshot snapshot, long compactIndex);
    }

    /**
     * Creates an object that has taken no snapshot yet.
     *
     * @param memory a snapshot is also due when the entries since the last one use their share of it
     * @param lastIndex the log index of the last snapshot
     * @param failure called with a fatal error
     */
    public Snapshots(
            ServerSettings options,
            MemoryBudget memory,
            long lastIndex,
            Backend backend,
            StateFiles files,
            LogWriter logWriter,
            StateLoops loops,
            Context context,
            Consumer<Throwable> failure) {
        this.options = options;
        this.memory = memory;
        this.lastIndex = lastIndex;
        this.recordedIndex = lastIndex;
        this.backend = backend;
        this.files = files;
        this.applied = new Snapshot(backend.consistentIndex(), backend.consistentTerm(), ConfState.EMPTY, Bytes.EMPTY);
        this.logWriter = logWriter;
        this.loops = loops;
        this.context = context;
        this.failure = failure;
    }

    /** Takes a snapshot if it is time. Apply loop only. */
    public void applied(long index, long term, long appliedBytes) {
        bytes += appliedBytes;
        applied = new Snapshot(index, term, ConfState.EMPTY, Bytes.EMPTY);
        if (!busy && isDue(index)) {
            var _ = take();
        }
    }

    /**
     * Takes a snapshot now, or after the running one. Completes when everything that was applied before the call is
     * durable. Apply loop only.
     */
    public CompletableFuture<Void> takeNow() {
        if (!busy) {
            return take();
        }
        var waiting = wanted == null ? new CompletableFuture<Void>() : wanted;
        wanted = waiting;
        return waiting;
    }

    private CompletableFuture<Void> take() {
        long index = applied.index();
        var snapshot = new Snapshot(index, applied.term(), context.confState(), context.legacyStore());
        // There may already be a snapshot of this entry that only lacks the backend snapshot.
        boolean known = index == recordedIndex;
        boolean snapshotIsExtra = files.engine().durable();
        // Large entries are not kept for slow followers: a few thousand of them would need many more WAL files.
        long keptFromMax = memory.part(Share.LOG) <= bytes ? lastIndex : 0;
        busy = true;
        bytes = 0;
        lastIndex = index;
        var taken = new CompletableFuture<Void>();
        var committed = files.needCommit() ? backend.commit() : CompletableFuture.<Void>completedFuture(null);
        var pictured = files.needSnapshot() ? saveSnapshot(index) : CompletableFuture.<Void>completedFuture(null);
        var _ = CompletableFuture.allOf(committed, pictured).whenComplete((done, error) -> {
            if (error == null && known) {
                loops.apply().execute(() -> over(taken, null));
            } else if (error == null) {
                saveRecord(snapshot, keptFromMax, taken);
            } else if (snapshotIsExtra && !committed.isCompletedExceptionally()) {
                // Write no record: without the backend snapshot the next engine could not start from it, and the log is
                // still complete.
                LOG.atWarn().setCause(error).log("failed to save a snapshot for another storage engine");
                loops.apply().execute(() -> over(taken, error));
            } else {
                failure.accept(error);
            }
        });
        return taken;
    }

    private void saveRecord(Snapshot snapshot, long keptFromMax, CompletableFuture<Void> taken) {
        long index = snapshot.index();
        logWriter.saveSnapshot(snapshot, releaseIndex(index), () -> {
            LOG.atInfo().addKeyValue("snapshot-index", index).log("saved snapshot to disk");
            context.stateSaved(index);
            loops.blocking().execute(() -> purgeSnapshots(index));
            context.taken(snapshot, compactIndex(snapshot, keptFromMax));
            loops.apply().execute(() -> {
                recordedIndex = Math.max(recordedIndex, index);
                over(taken, null);
            });
        });
    }

    /** Keeps the log while the store may have been moved, because a copy that is put back needs it. */
    private long releaseIndex(long index) {
        try {
            return files.isStoreMissing() ? 0 : index;
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("cannot find the store; keeping the WAL");
            return 0;
        }
    }

    /** Call this only after the record is durable: a restart cannot use a snapshot without a record. */
    private void purgeSnapshots(long index) {
        try {
            files.snapshot().purge(index, SNAPSHOTS_KEPT);
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("failed to delete old snapshots");
        }
    }

    private void over(CompletableFuture<Void> taken, @Nullable Throwable error) {
        busy = false;
        var next = wanted;
        wanted = null;
        if (next != null) {
            var _ = take().whenComplete((done, failed) -> Futures.complete(next, null, failed));
        }
        Futures.complete(taken, null, error);
    }

    /** Called after the leader's snapshot has replaced the state. Apply loop only. */
    public void installed(long index, long term) {
        applied = new Snapshot(index, term, ConfState.EMPTY, Bytes.EMPTY);
        lastIndex = index;
        recordedIndex = index;
        bytes = 0;
    }

    private boolean isDue(long index) {
        if (index - lastIndex <= options.get(Setting.SNAPSHOT_COUNT) && bytes < memory.part(Share.LOG)) {
            return false;
        }
        // A backend snapshot contains all data, even if little has changed: write it only after enough new log entries.
        return !files.needSnapshot() || backend.sizeInUseBytes() / SNAPSHOT_TO_LOG_RATIO_MAX <= bytes;
    }

    private long compactIndex(Snapshot snapshot, long keptFromMax) {
        // A single member has no followers that could need old entries.
        int members = snapshot.confState().voters().size()
                + snapshot.confState().learners().size();
        return members == 1
                ? snapshot.index()
                : Math.max(keptFromMax, snapshot.index() - options.get(Setting.SNAPSHOT_CATCHUP_ENTRIES));
    }

    private CompletableFuture<Void> saveSnapshot(long index) {
        // Open the view now, on the apply loop, so that it contains exactly the entries up to the index.
        var view = backend.view();
        var done = new CompletableFuture<Void>();
        loops.blocking().execute(() -> {
            try (view) {
                files.snapshot().save(index, view);
                done.complete(null);
            } catch (IOException | StorageException e) {
                done.completeExceptionally(e);
            }
        });
        return done;
    }
}
