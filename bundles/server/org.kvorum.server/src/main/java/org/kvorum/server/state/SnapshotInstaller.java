// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.raft.Snapshot;
import org.kvorum.spi.storage.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the state of the state machine with a received database.
 *
 * <p>The log already contains the snapshot record. The new store is prepared while the old one is still open, and then
 * replaces it in one step. After a crash before the new store is complete, the next start repeats this with the same
 * file.
 */
public final class SnapshotInstaller {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstaller.class);

    private final StateMachine state;
    private final StateFiles files;
    private final StateLoops loops;
    private final Consumer<Throwable> failure;
    private final Metrics.Gauge inProgress;
    private final FailPoints failPoints;

    /** The filled store on its way to the apply loop. Guarded by {@code this}, like {@code closed}. */
    private Backend.@Nullable Successor filled;

    private boolean closed;

    public SnapshotInstaller(
            StateMachine state,
            StateFiles files,
            Metrics metrics,
            StateLoops loops,
            Consumer<Throwable> failure,
            FailPoints failPoints) {
        this.failPoints = failPoints;
        this.state = state;
        this.files = files;
        this.loops = loops;
        this.failure = failure;
        this.inProgress = metrics.gauge(
                "etcd_server_snapshot_apply_in_progress_total",
                "1 while a snapshot from the leader is installed, else 0.");
    }

    /**
     * Installs the database that was received for the snapshot.
     *
     * @param accessChanged called on the apply loop when the new users are in use, before the new keys are visible
     * @param installed called on the apply loop when the new state is in use; no entries may be applied before that.
     *     The future completes when the last reader has released the old state
     */
    public void install(Snapshot snapshot, Runnable accessChanged, Consumer<CompletableFuture<Void>> installed) {
        LOG.atInfo()
                .addKeyValue("incoming-leader-snapshot-index", snapshot.index())
                .log("applying snapshot");
        inProgress.set(1);
        loops.blocking().execute(() -> {
            try {
                prepare(snapshot, accessChanged, installed);
            } catch (IOException e) {
                failure.accept(e);
            }
        });
    }

    private void prepare(Snapshot snapshot, Runnable accessChanged, Consumer<CompletableFuture<Void>> installed)
            throws IOException {
        failPoints.reach(FailPoint.APPLY_BEFORE_OPEN_SNAPSHOT);
        var store = load(snapshot);
        LOG.info("applySnapshot: opened snapshot backend");
        failPoints.reach(FailPoint.APPLY_AFTER_OPEN_SNAPSHOT);
        var successor = state.backend().prepare(store);
        KvStore.Successor index;
        try (var view = successor.view()) {
            index = state.store().prepare(view);
        } catch (RuntimeException | Error e) {
            successor.close();
            throw e;
        }
        synchronized (this) {
            if (!closed) {
                filled = successor;
                loops.apply().execute(() -> cutOver(snapshot, successor, index, accessChanged, installed));
                return;
            }
        }
        successor.close();
    }

    /** Returns the new store, which a start would find from now on. */
    private Store load(Snapshot snapshot) throws IOException {
        var loaded = files.received().load(new ConsistentIndex(snapshot.index(), snapshot.term()));
        try {
            files.stores().takeOver(loaded.name());
        } catch (IOException | RuntimeException | Error e) {
            loaded.store().close();
            throw e;
        }
        return loaded.store();
    }

    /**
     * Closes a new store that is not in use yet. Call after the apply loop has stopped. The next start loads it again.
     */
    public void close() {
        Backend.Successor lost;
        synchronized (this) {
            closed = true;
            lost = filled;
            filled = null;
        }
        if (lost != null) {
            lost.close();
        }
    }

    private void cutOver(
            Snapshot snapshot,
            Backend.Successor successor,
            KvStore.Successor index,
            Runnable accessChanged,
            Consumer<CompletableFuture<Void>> installed) {
        synchronized (this) {
            filled = null;
        }
        var gone = new CompletableFuture<Void>();
        state.store().replaceBy(index, () -> {
            var closed = state.backend().replaceBy(successor);
            state.auth().restore();
            accessChanged.run();
            state.lessor().restore();
            var _ = closed.thenRun(() -> gone.complete(null));
        });
        state.membership().restore();
        state.membership().restoreLegacy(snapshot.data());
        state.alarms().restore();
        // The membership was just written without a log entry: assign these writes to the snapshot's index.
        state.backend().applied(snapshot.index(), snapshot.term());
        // Until this commit, the new store may still be filled from the received file.
        var cleaning = gone.runAfterBoth(
                state.backend().commit(), () -> loops.blocking().execute(() -> cleanUp(snapshot)));
        LOG.atInfo()
                .addKeyValue("incoming-leader-snapshot-index", snapshot.index())
                .addKeyValue("revision", state.store().revision())
                .log("applied snapshot");
        inProgress.set(0);
        installed.accept(CompletableFuture.allOf(gone, cleaning.exceptionally(_ -> null)));
    }

    /**
     * Deletes the old files. An in-memory engine keeps the received database, because a restart needs it until the next
     * snapshot is written.
     */
    private void cleanUp(Snapshot snapshot) {
        try {
            files.stores().deleteAllBut(snapshot.index());
            if (state.backend().durable()) {
                files.received().deleteUpTo(snapshot.index());
            }
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("failed to delete files that a snapshot has replaced");
        }
    }
}
