// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.kvorum.api.transport.Transport;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.raft.Message;
import org.kvorum.raft.Snapshot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the database to members that need log entries which this member has already deleted. It sends the currently
 * applied state, which is newer than the snapshot that Raft has requested. During the transfer, its interruptions, and
 * a while afterwards, the log keeps the entries after that state. Otherwise the receiver would soon need the next
 * snapshot.
 */
public final class SnapshotSender {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);

    /** The most transfers at the same time. Each reads the whole database and keeps a view open. */
    private static final int TRANSFERS_MAX = 4;

    /** Entries are kept for this time for a member that has just received a snapshot. */
    private static final Duration GRACE = Duration.ofSeconds(30);

    private final DatabaseSnapshots snapshots;
    private final Supplier<Transport> transport;
    private final LongConsumer failed;
    private final EventLoop loop;

    /** For each transfer, by its number: the index after which the receiver needs entries. Guarded by itself. */
    private final Map<Long, Long> kept = new HashMap<>();

    /** The running transfers that members have requested, by the receiver. Guarded by {@link #kept}. */
    private final Map<Long, CompletableFuture<Void>> requested = new HashMap<>();

    private long transfers;
    private int active;

    /**
     * Creates the sender.
     *
     * @param failed called with the id of a member to which no snapshot could be sent
     * @param loop runs the timers
     */
    public SnapshotSender(
            DatabaseSnapshots snapshots, Supplier<Transport> transport, LongConsumer failed, EventLoop loop) {
        this.snapshots = snapshots;
        this.transport = transport;
        this.failed = failed;
        this.loop = loop;
    }

    /** Starts a transfer for the message; any thread. */
    public void send(Message.InstallSnapshot message) {
        send(message, new CompletableFuture<>());
    }

    /**
     * Starts a transfer that a member has requested, unless one is running; any thread. Completes when it is over, with
     * or without success.
     */
    public CompletableFuture<Void> sendOnRequest(long to, long from, long term) {
        var ended = new CompletableFuture<Void>();
        synchronized (kept) {
            requested.values().removeIf(CompletableFuture::isDone);
            var running = requested.putIfAbsent(to, ended);
            if (running != null) {
                return running;
            }
        }
        send(new Message.InstallSnapshot(to, from, term, Snapshot.EMPTY), ended);
        return ended;
    }

    private void send(Message.InstallSnapshot message, CompletableFuture<Void> ended) {
        long number;
        synchronized (kept) {
            if (TRANSFERS_MAX <= active) {
                failed.accept(message.to());
                ended.complete(null);
                return;
            }
            active++;
            number = ++transfers;
            kept.put(number, message.snapshot().index());
        }
        var unused = ended.thenRun(() -> over(number));
        unused = snapshots.take(() -> {}, () -> ended.complete(null)).handle((taken, error) -> {
            if (error != null) {
                LOG.atWarn()
                        .addKeyValue("to", Long.toHexString(message.to()))
                        .setCause(error)
                        .log("failed to create a database snapshot");
                ended.complete(null);
                failed.accept(message.to());
            } else if (taken.at().index() < message.snapshot().index()) {
                // This member is behind that index itself, because it is installing a snapshot.
                taken.snapshot().close();
                failed.accept(message.to());
            } else {
                send(message, taken);
            }
            return null;
        });
    }

    private void send(Message.InstallSnapshot message, DatabaseSnapshots.Snapshot taken) {
        var snapshot = new Snapshot(taken.at().index(), taken.at().term(), taken.confState(), taken.legacyStore());
        LOG.atInfo()
                .addKeyValue("snapshot-index", snapshot.index())
                .addKeyValue("to", Long.toHexString(message.to()))
                .addKeyValue("bytes", taken.snapshot().sizeBytes())
                .log("start to send database snapshot");
        transport
                .get()
                .sendSnapshot(
                        new Message.InstallSnapshot(message.to(), message.from(), message.term(), snapshot),
                        taken.snapshot());
    }

    /**
     * Returns the index after which entries must be kept, {@link Long#MAX_VALUE} if no member needs them. Thread-safe.
     */
    public long keptFrom() {
        synchronized (kept) {
            return kept.values().stream().mapToLong(Long::longValue).min().orElse(Long.MAX_VALUE);
        }
    }

    private void over(long number) {
        synchronized (kept) {
            active--;
        }
        loop.schedule(GRACE, () -> {
            synchronized (kept) {
                kept.remove(number);
            }
        });
    }
}
