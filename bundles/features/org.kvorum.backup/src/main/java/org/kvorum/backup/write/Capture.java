// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.Position;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.backup.write.ProblemReporter.Step;
import org.kvorum.concurrent.EventLoop;

/**
 * The database of the member at one point in time. It holds a read view of the store, and releases it before it harms
 * the member, even if the upload thread hangs. Thread-safe; no call to the target holds its lock.
 */
final class Capture implements SnapshotContent {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final long STALL_NANOS = Duration.ofMinutes(1).toNanos();

    /** A target may need minutes to assemble a larger object from its parts, after it has received the last one. */
    private static final long ONE_PART_BYTES = 8 << 20;

    private static final long ASSEMBLY_NANOS = Duration.ofMinutes(15).toNanos();

    /** A defragmentation fails after half a minute. */
    private static final long DEFRAGMENTATION_NANOS = Duration.ofSeconds(10).toNanos();

    /** The state of the member at that point in time. */
    record State(Position at, long compactRevision, boolean hasKeys) {}

    private final BackupContext context;
    private final EventLoop guard;
    private final long firstSizeBytes;
    private final long firstFreeBytes;

    /** Empty if the backlog does not have the last entry. */
    private final CompletableFuture<Optional<State>> state = new CompletableFuture<>();

    private final CompletableFuture<SnapshotContent> snapshot;
    private long progressNanos;

    /** When no defragmentation was seen to run. */
    private long undisturbedNanos;

    /** Why the view was released; {@code null} while it is held. */
    private @Nullable String released;

    private boolean closed;

    /** Takes the view; {@code guard} is a loop that never calls the target. */
    Capture(BackupContext context, EventLoop guard) {
        this.context = context;
        this.guard = guard;
        firstSizeBytes = context.member().status().dbSizeBytes();
        firstFreeBytes = freeBytes(context);
        progressNanos = context.nanos();
        undisturbedNanos = progressNanos;
        var store = context.source().store();
        snapshot = context.source()
                .snapshot(() -> state.complete(context.backlog()
                        .tip(context.member().status().appliedIndex())
                        .map(tip -> new State(
                                new Position(tip.index(), store.revision(), tip.time()),
                                store.compactRevision(),
                                store.keys() > 0))));
        guard.schedule(CHECK_INTERVAL, this::check);
    }

    private static long freeBytes(BackupContext context) {
        return context.environment()
                .disk()
                .freeBytes(context.settings().dataDirectory())
                .orElse(0);
    }

    private synchronized void check() {
        if (closed) {
            return;
        }
        long now = context.nanos();
        undisturbedNanos = context.source().isDefragmenting() ? undisturbedNanos : now;
        var danger = STALL_NANOS <= now - progressNanos
                ? Optional.of("the upload has made no progress for a minute")
                : danger(now);
        if (danger.isPresent()) {
            closed = true;
            release(danger.get());
            context.problems().failed(Step.SNAPSHOT, "write a snapshot to the backup", new IOException(danger.get()));
        } else {
            guard.schedule(CHECK_INTERVAL, this::check);
        }
    }

    private Optional<String> danger(long now) {
        if (released != null) {
            return Optional.empty();
        }
        if (DEFRAGMENTATION_NANOS <= now - undisturbedNanos) {
            return Optional.of("the upload was cancelled, because it blocked a defragmentation");
        }
        // The store cannot reuse the pages of the view. They may take half of the remaining free space.
        var status = context.member().status();
        long size = status.dbSizeBytes();
        if (0 < status.quotaBytes()
                && firstSizeBytes < size
                && status.quotaBytes() - size < size - status.dbSizeInUseBytes()) {
            return Optional.of("the upload was cancelled, because the database approached its quota");
        }
        return freeBytes(context) < firstFreeBytes / 2
                ? Optional.of("the upload was cancelled, because the member's disk is running out of space")
                : Optional.empty();
    }

    /** Completes when the database can be read. */
    CompletableFuture<?> ready() {
        return snapshot;
    }

    /** Returns the state, once it is known, and while the view is held. */
    synchronized Optional<State> state() {
        return released == null ? state.getNow(Optional.empty()) : Optional.empty();
    }

    /** Like {@link #state}, after {@link #ready}; fails with the reason if there is none. */
    synchronized State requireState() throws IOException {
        return state().orElseThrow(() ->
                new IOException(Objects.requireNonNullElse(released, "the member has just received a snapshot")));
    }

    /** Returns the HashKV that the snapshot must have; empty if a compaction has changed it meanwhile. */
    synchronized OptionalInt hash() throws IOException {
        var known = requireState();
        var store = context.source().store();
        long revision = known.at().revision();
        if (!known.hasKeys() && known.compactRevision() > 0) {
            // Without keys, etcd's hash depends on how far the compaction has come.
            return OptionalInt.empty();
        }
        // For the revision of a compaction, the store returns the hash from before it.
        var hash = store.hashKv(revision == known.compactRevision() ? 0 : revision);
        progressNanos = context.nanos();
        return hash instanceof KvHash.Value value
                        && value.hashRevision() == revision
                        && value.compactRevision() == known.compactRevision()
                ? OptionalInt.of(value.hash())
                : OptionalInt.empty();
    }

    private SnapshotContent held() {
        if (released != null) {
            throw new UncheckedIOException(new IOException(released));
        }
        return snapshot.join();
    }

    @Override
    public synchronized long sizeBytes() {
        return held().sizeBytes();
    }

    @Override
    public synchronized int read(ByteBuffer target) {
        int count = held().read(target);
        progressNanos = context.nanos();
        if (count < 0) {
            progressNanos += ONE_PART_BYTES < held().sizeBytes() ? ASSEMBLY_NANOS : 0;
            release("the snapshot has already been read completely");
        }
        return count;
    }

    @Override
    public synchronized void rewind() {
        held().rewind();
    }

    private void release(String reason) {
        if (released == null) {
            released = reason;
            var _ = snapshot.thenAccept(SnapshotContent::close);
        }
    }

    /** Releases the view, now or when it is there. */
    @Override
    public synchronized void close() {
        closed = true;
        release("the backup was stopped");
    }
}
