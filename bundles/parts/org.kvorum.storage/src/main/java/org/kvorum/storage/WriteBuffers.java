// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.BackendOptions;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.WriteBatch;

/**
 * The two buffers of a backend, and the decision when to commit them: one buffer receives writes while the other is
 * written to the engine. If a commit takes longer than filling a buffer, that buffer grows; there is never a third one.
 *
 * <p>Thread-safe. Readers take {@link #state()} without a lock; everything else holds the lock of this object only
 * briefly.
 */
final class WriteBuffers {
    private static final int KEYS_EXPECTED_MAX = 1 << 17;

    private final BackendOptions options;
    private final EventLoop commitLoop;
    private final Runnable flush;

    private volatile BackendState state;
    private volatile @Nullable StorageException unusable;

    private boolean commitWanted;
    private boolean timerSet;
    /** Whether the writes come from a log, so that a commit must not contain a part of an entry. */
    private boolean logKnown;

    private boolean appliedSinceOpen;
    private boolean divisionAllowed;
    private boolean held;
    private boolean closed;

    /**
     * Creates empty buffers before a store.
     *
     * @param found the last log entry in the store
     * @param flush writes the flushing buffer of the state to the engine; runs on the commit loop
     */
    WriteBuffers(
            BackendOptions options, EventLoop commitLoop, PreparedStore store, AppliedPosition found, Runnable flush) {
        this.options = options;
        this.commitLoop = commitLoop;
        this.flush = flush;
        this.logKnown = found.index() > 0;
        this.state = newState(options, store);
    }

    private static BackendState newState(BackendOptions options, PreparedStore store) {
        var buffer = new Buffer(Math.min(1024, options.batchLimit()));
        return new BackendState(
                buffer, null, store.engineView(), Sizes.of(store.store().store(), store.accounts(), 0));
    }

    BackendState state() {
        return state;
    }

    // ------------------------------------------------------------ writers

    synchronized void write(Bucket bucket, Bytes key, Bytes value) {
        checkUsable();
        var active = state.active();
        active.write(bucket, key, value);
        written(active);
    }

    synchronized void write(GeneratedRecords records) {
        checkUsable();
        var active = state.active();
        active.write(records);
        written(active);
    }

    /** Buffers writes that belong to no log entry. */
    synchronized CompletableFuture<Void> writeBehind(WriteBatch batch) {
        checkUsable();
        var active = state.active();
        active.writeBehind(batch);
        written(active);
        return active.done().copy();
    }

    /** Marks the end of a log entry. */
    synchronized void applied(long index, long term) {
        checkUsable();
        logKnown = true;
        appliedSinceOpen = true;
        divisionAllowed = false;
        state.active().applied(new AppliedPosition(index, term));
        sealIfWanted();
    }

    /** Requests a commit of everything that is buffered, and completes when it is in the engine. */
    synchronized CompletableFuture<Void> commit() {
        checkUsable();
        var active = state.active();
        if (active.isEmpty()) {
            var flushing = state.flushing();
            return flushing == null
                    ? CompletableFuture.completedFuture(null)
                    : flushing.done().copy();
        }
        commitWanted = true;
        // without a call of applied() there are no entries that the commit could divide
        divisionAllowed = !appliedSinceOpen;
        sealIfWanted();
        return active.done().copy();
    }

    /** Prevents or allows commits. */
    synchronized void hold(boolean hold) {
        held = hold;
        sealIfWanted();
    }

    private void written(Buffer active) {
        if (active.writes() >= options.batchLimit()) {
            commitWanted = true;
            sealIfWanted();
        } else if (!timerSet) {
            timerSet = true;
            commitLoop.schedule(options.batchInterval(), this::intervalPassed);
        }
    }

    private synchronized void intervalPassed() {
        timerSet = false;
        if (!closed && !state.active().isEmpty()) {
            commitWanted = true;
            sealIfWanted();
        }
    }

    /**
     * Starts a commit of the active buffer if one is wanted and possible. Otherwise the end of the entry, or of the
     * running commit, calls this again.
     */
    private void sealIfWanted() {
        if (!commitWanted || held || state.flushing() != null || unusable != null) {
            return;
        }
        if (logKnown && !divisionAllowed && !state.active().atBoundary()) {
            return;
        }
        seal();
        commitLoop.execute(flush);
    }

    private void seal() {
        commitWanted = false;
        divisionAllowed = false;
        var sealed = state.active();
        int expected = Math.min(KEYS_EXPECTED_MAX, Math.max(64, sealed.keys() + sealed.keys() / 4));
        state = new BackendState(new Buffer(expected), sealed, state.engine(), state.sizes());
    }

    // ------------------------------------------------------------ the engine's side

    /**
     * Lets readers see the current content of the engine.
     *
     * @param flushed whether the flushing buffer was written; a new one may start directly afterwards
     * @return the old view, to be released
     */
    synchronized EngineView renewView(EngineView fresh, Sizes sizes, boolean flushed) {
        var old = state.engine();
        var flushing = flushed ? null : state.flushing();
        state = new BackendState(state.active(), flushing, fresh, sizes);
        if (!closed) {
            sealIfWanted();
        }
        return old;
    }

    /**
     * Continues with a store of the same content: writes that are not committed yet go there. Returns the old view, to
     * be released.
     */
    synchronized EngineView continueWith(EngineView view, Sizes sizes) {
        var old = state.engine();
        state = new BackendState(state.active(), state.flushing(), view, sizes);
        return old;
    }

    /** Starts again before a store of other content. Returns the old state, whose writes are dropped. */
    synchronized BackendState restartWith(PreparedStore next, AppliedPosition found) {
        var old = state;
        logKnown = found.index() > 0;
        appliedSinceOpen = false;
        commitWanted = false;
        divisionAllowed = false;
        state = newState(options, next);
        return old;
    }

    /**
     * Prepares a last commit, unless the last log entry is incomplete: then the log must replay it, with all entries in
     * the same buffer.
     */
    synchronized void sealRest() {
        var active = state.active();
        if (!held && !active.isEmpty() && (!logKnown || active.atBoundary())) {
            seal();
        }
    }

    // ------------------------------------------------------------ the end

    /** Stops commits by time. Returns {@code false} if this was called before. */
    synchronized boolean close() {
        boolean first = !closed;
        closed = true;
        return first;
    }

    /** Makes all further calls fail, and all pending commits. */
    void end(StorageException reason) {
        BackendState last;
        synchronized (this) {
            unusable = reason;
            last = state;
        }
        last.end(reason);
    }

    boolean isUsable() {
        return unusable == null;
    }

    /**
     * Throws the reason if the backend cannot be used. Except for corruption, each caller gets a new exception with its
     * own stack trace.
     */
    void checkUsable() {
        var reason = unusable;
        if (reason instanceof CorruptStoreException) {
            throw reason;
        }
        if (reason != null) {
            throw new StorageException(String.valueOf(reason.getMessage()), reason);
        }
    }

    /** Runs a task; the backend stays usable meanwhile. */
    synchronized void whileUsable(Runnable task) {
        checkUsable();
        task.run();
    }
}
