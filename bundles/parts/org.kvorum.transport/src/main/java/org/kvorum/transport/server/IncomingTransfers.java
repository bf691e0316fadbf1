// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import io.netty.util.concurrent.ScheduledFuture;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.StepProgress;
import org.kvorum.raft.Message;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.transport.net.ResumeMessage;
import org.kvorum.transport.peer.TransportContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The incoming snapshots that their senders can resume; see {@link ResumeMessage}. The part of a broken transfer is
 * kept for a limited time, and only until another transfer begins or breaks. So at most one part waits. Loop only.
 */
final class IncomingTransfers {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingTransfers.class);

    /**
     * A part waits for this many read timeouts: five minutes by default. That is longer than the sender keeps trying,
     * because it must then read its database up to the offset.
     */
    private static final int KEPT_TIMEOUTS = 60;

    private final TransportContext local;
    private final Map<Long, Transfer> running = new HashMap<>();
    private @Nullable Transfer waiting;
    private @Nullable ScheduledFuture<?> expiry;
    private boolean closed;
    private volatile StepProgress progress = StepProgress.NONE;

    /** A database that arrives in one or more requests. */
    static final class Transfer {
        final Message.InstallSnapshot message;
        final ReceivedSnapshotFile file;

        /** The bytes that were passed to the file. */
        long receivedBytes;

        /** Empty if the sender cannot resume. */
        private final Optional<Long> id;

        /** Ends the request that runs. */
        private Runnable interrupt;

        private Transfer(
                Optional<Long> id, Message.InstallSnapshot message, ReceivedSnapshotFile file, Runnable interrupt) {
            this.id = id;
            this.message = message;
            this.file = file;
            this.interrupt = interrupt;
        }
    }

    IncomingTransfers(TransportContext local) {
        this.local = local;
    }

    /**
     * Begins a transfer, which the caller ends with {@link #suspend} or {@link #finished}.
     *
     * @param sizeBytes the size of the database; empty if the request does not state it
     * @param interrupt closes the connection, and calls {@link #suspend}
     */
    Transfer begin(Optional<Long> id, Message.InstallSnapshot message, OptionalLong sizeBytes, Runnable interrupt) {
        dropWaiting();
        var environment = local.environment();
        var file = new ReceivedSnapshotFile(
                environment.disk(),
                local.options().snapDirectory(),
                message.snapshot().index(),
                sizeBytes,
                environment.random(),
                environment.failPoints());
        var usable = id.filter(known -> sizeBytes.isPresent() && !running.containsKey(known));
        var transfer = new Transfer(usable, message, file, interrupt);
        usable.ifPresent(known -> running.put(known, transfer));
        return transfer;
    }

    /**
     * Returns how many bytes of a transfer have arrived; empty if it cannot be resumed. Ends its last request, whose
     * connection may be broken without this side having noticed.
     */
    Optional<Long> offset(long id) {
        var transfer = running.get(id);
        if (transfer != null) {
            transfer.interrupt.run();
        }
        return waiting(id).map(part -> part.receivedBytes);
    }

    /** Like {@link #begin} for the part that waits; empty unless the request continues exactly that. */
    Optional<Transfer> resume(
            long id, Message.InstallSnapshot message, long offset, long sizeBytes, Runnable interrupt) {
        var found = waiting(id)
                .filter(part -> part.message.equals(message)
                        && part.receivedBytes == offset
                        && part.file.sizeBytes().equals(OptionalLong.of(sizeBytes)));
        found.ifPresent(part -> {
            stopWaiting();
            part.interrupt = interrupt;
            running.put(id, part);
        });
        return found;
    }

    /** Keeps the part of a transfer whose connection has ended, if it can be resumed. */
    void suspend(Transfer transfer) {
        progress = StepProgress.NONE.orError(progress.error());
        finished(transfer);
        if (closed || transfer.id.isEmpty()) {
            local.files().execute(transfer.file::discard);
            return;
        }
        dropWaiting();
        waiting = transfer;
        long nanos = KEPT_TIMEOUTS * local.options().readTimeout().toNanos();
        expiry = UnexpectedErrors.watched(
                local.loop().executor().schedule(this::dropWaiting, nanos, TimeUnit.NANOSECONDS));
    }

    /** Returns the progress of the latest transfer. Any thread. */
    StepProgress progress() {
        return progress;
    }

    /** Counts bytes that were passed to the file of a transfer. */
    void received(Transfer transfer, int bytes) {
        transfer.receivedBytes += bytes;
        progress = new StepProgress(
                transfer.receivedBytes, transfer.file.sizeBytes().orElse(0), progress.error());
    }

    /** Records why a complete transfer was not saved; {@code null} if it was. */
    void saved(@Nullable String failure) {
        progress = new StepProgress(0, 0, failure == null ? "" : "failed to save the received snapshot: " + failure);
    }

    /** Forgets a transfer; the caller commits or discards its file. */
    void finished(Transfer transfer) {
        transfer.id.ifPresent(running::remove);
    }

    /** Deletes the part that waits, and keeps no more. */
    void close() {
        closed = true;
        dropWaiting();
    }

    private Optional<Transfer> waiting(long id) {
        return Optional.ofNullable(waiting).filter(part -> part.id.equals(Optional.of(id)));
    }

    private void dropWaiting() {
        var part = waiting;
        if (part != null) {
            stopWaiting();
            LOG.atInfo()
                    .addKeyValue("remote-snapshot-sender-id", Long.toHexString(part.message.from()))
                    .addKeyValue("bytes", part.receivedBytes)
                    .log("deleting a partial database snapshot whose transfer was not resumed");
            local.files().execute(part.file::discard);
        }
    }

    private void stopWaiting() {
        waiting = null;
        if (expiry != null) {
            expiry.cancel(false);
        }
    }
}
