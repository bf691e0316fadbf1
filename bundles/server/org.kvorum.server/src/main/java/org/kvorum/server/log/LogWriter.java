// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.telemetry.Tracer;
import org.kvorum.api.wal.Wal;
import org.kvorum.command.Envelope;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;
import org.kvorum.raft.HardState;
import org.kvorum.raft.Ready;
import org.kvorum.raft.Snapshot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the log on its own loop. Everything that arrives during one fdatasync is written and synced together
 * afterwards.
 */
public final class LogWriter {
    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);
    private static final Duration RECLAIM_INTERVAL = Duration.ofMillis(50);

    /** Usually, the next entry syncs a commit index before this time. */
    private static final Duration SYNC_DELAY = Duration.ofMillis(100);

    private final EventLoop loop;
    private final EventLoop background;
    private final Wal wal;
    private final Ticker ticker;
    private final Consumer<List<Ready>> durable;
    private final Consumer<Throwable> failure;
    private final SlowDisk slowDisk;
    private final FailPoints failPoints;
    private final Supplier<@Nullable Tracer> tracer;

    private final ConcurrentLinkedQueue<Ready> incoming = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    /** The number of synced batches; loop only. */
    private long syncs;

    /** The index of the newest saved snapshot; loop only. */
    private long savedIndex;

    /**
     * Creates a writer.
     *
     * @param background frees the space of deleted segments, so that no write waits for that
     * @param durable called with the Readies that are on disk, in order
     * @param failure called if the disk fails; nothing is written after that
     */
    public LogWriter(
            EventLoop loop,
            EventLoop background,
            Wal wal,
            Ticker ticker,
            SlowDisk slowDisk,
            Consumer<List<Ready>> durable,
            Consumer<Throwable> failure,
            FailPoints failPoints,
            Supplier<@Nullable Tracer> tracer) {
        this.failPoints = failPoints;
        this.tracer = tracer;
        this.loop = loop;
        this.background = background;
        this.wal = wal;
        this.ticker = ticker;
        this.durable = durable;
        this.failure = failure;
        this.slowDisk = slowDisk;
    }

    /**
     * Enqueues a Ready; any thread, but in order. One that {@link Ready#canWait} is written with the next one, or by
     * {@link #flush}.
     */
    public void write(Ready ready) {
        incoming.add(ready);
        if (!ready.canWait()) {
            schedule();
        }
    }

    /** Writes what has been waiting; any thread. */
    public void flush() {
        if (!incoming.isEmpty()) {
            schedule();
        }
    }

    /** Syncs the log although nothing may be new, to learn whether its disk responds. Loop only. */
    public void probe() {
        assert loop.inLoop();
        slowDisk.writes().begin(ticker.nanos());
        failPoints.reach(FailPoint.RAFT_BEFORE_SAVE);
        try {
            long start = ticker.nanos();
            wal.sync();
            slowDisk.probed(ticker.nanos() - start);
            slowDisk.writes().end();
        } catch (IOException e) {
            failure.accept(e);
        }
    }

    private void schedule() {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            loop.execute(this::writeAll);
        }
    }

    /**
     * Enqueues a snapshot of this member: saves its record, and deletes log segments that are no longer needed. Runs
     * {@code done} afterwards.
     */
    public void saveSnapshot(Snapshot snapshot, long releaseIndex, Runnable done) {
        loop.execute(() -> {
            // The log must contain the commit index before the snapshot: etcd ignores snapshots after the commit index.
            writeAll();
            try {
                // Skip it if a newer snapshot of the leader is already saved: the records must be in order.
                if (savedIndex < snapshot.index()) {
                    savedIndex = snapshot.index();
                    failPoints.reach(FailPoint.RAFT_BEFORE_WAL_SAVE_SNAPSHOT);
                    wal.saveSnapshot(snapshot);
                    purge(releaseIndex);
                }
            } catch (IOException e) {
                failure.accept(e);
                return;
            }
            done.run();
        });
    }

    /** Deletes the released segments that are no longer retained; any thread. */
    public void purge() {
        loop.execute(() -> {
            try {
                if (0 < wal.purge()) {
                    background.execute(this::reclaim);
                }
            } catch (IOException e) {
                LOG.atWarn().setCause(e).log("failed to purge old WAL files; retrying after the next snapshot");
            }
        });
    }

    private void purge(long releaseIndex) throws IOException {
        wal.release(releaseIndex);
        wal.purge();
        background.execute(this::reclaim);
    }

    /**
     * Frees space in steps until none is left. Each purge adds such a series, so more steps follow if the log grows
     * faster than one series frees it.
     */
    private void reclaim() {
        try {
            if (wal.reclaim()) {
                background.schedule(RECLAIM_INTERVAL, this::reclaim);
            }
        } catch (IOException e) {
            failure.accept(e);
        }
    }

    private void writeAll() {
        // Clear before reading the queue: later Readies are either seen below or schedule the next run.
        scheduled.set(false);
        var batch = new ArrayList<Ready>();
        boolean sync = false;
        for (var ready = incoming.poll(); ready != null; ready = incoming.poll()) {
            batch.add(ready);
            sync |= ready.mustSync();
        }
        if (batch.isEmpty()) {
            return;
        }
        var spans = trace(batch);
        if (sync) {
            slowDisk.writes().begin(ticker.nanos());
        }
        try {
            boolean received = false;
            HardState waiting = null;
            for (var ready : batch) {
                var earlier = waiting;
                // Only the last hard state is written, after all entries: see Wal.append.
                waiting = ready.hardState().orElse(waiting);
                if (ready.canWait()) {
                    continue;
                }
                if (ready.snapshot().isPresent()) {
                    wal.append(List.of(), earlier);
                    savedIndex = ready.snapshot().get().index();
                    received = true;
                    failPoints.reach(FailPoint.RAFT_BEFORE_SAVE_SNAP);
                    wal.saveSnapshot(ready.snapshot().get());
                    failPoints.reach(FailPoint.RAFT_AFTER_SAVE_SNAP);
                    if (waiting != null && !ready.entries().isEmpty()) {
                        // A start ignores a snapshot after the commit index, and would find a gap before the entries.
                        wal.append(List.of(), new HardState(waiting.term(), waiting.vote(), savedIndex));
                    }
                }
                failPoints.reach(FailPoint.RAFT_BEFORE_SAVE);
                boolean ends = ready == batch.getLast() || ready.snapshot().isPresent();
                wal.append(ready.entries(), ends ? waiting : null);
                waiting = ends ? null : waiting;
            }
            if (waiting != null) {
                wal.append(List.of(), waiting);
            }
            if (sync) {
                long start = ticker.nanos();
                wal.sync();
                slowDisk.synced(ticker.nanos() - start);
                syncs++;
            } else if (batch.stream().anyMatch(ready -> ready.hardState().isPresent())) {
                syncLater(syncs);
            }
            failPoints.reach(FailPoint.RAFT_AFTER_SAVE);
            if (received) {
                purge(savedIndex);
                failPoints.reach(FailPoint.RAFT_AFTER_WAL_RELEASE);
            }
        } catch (IOException e) {
            failure.accept(e);
            return;
        }
        slowDisk.writes().end();
        spans.forEach(span -> span.end(""));
        durable.accept(batch);
    }

    /**
     * A member that restarts without a quorum applies no entry after the saved commit index, and etcd's
     * {@code --force-new-cluster} discards them. So that index must survive a power failure without waiting for the
     * next commit of the store.
     */
    private void syncLater(long syncsBefore) {
        loop.schedule(SYNC_DELAY, () -> {
            if (syncs == syncsBefore) {
                syncs++;
                probe();
            }
        });
    }

    /** Begins the spans of the sampled requests in a batch. */
    private List<Tracer.Span> trace(List<Ready> batch) {
        var current = tracer.get();
        if (current == null) {
            return List.of();
        }
        return batch.stream()
                .flatMap(ready -> ready.entries().stream())
                .map(entry -> Envelope.trace(entry.data()))
                .filter(trace -> !trace.isEmpty())
                .map(trace -> current.below(trace, "log"))
                .toList();
    }
}
