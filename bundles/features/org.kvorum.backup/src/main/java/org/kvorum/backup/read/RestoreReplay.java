// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.read;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.BackupRepository.Progress;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.offline.OfflineState;
import org.kvorum.backup.format.Anchor;
import org.kvorum.backup.format.BackupEntry;
import org.kvorum.backup.format.Chunk;
import org.kvorum.backup.format.ChunkName;
import org.kvorum.backup.format.CorruptObjectException;
import org.kvorum.backup.format.SnapshotCodec;
import org.kvorum.backup.format.StoredSnapshot;
import org.kvorum.backup.format.TimelineName;

/**
 * Executes a restore plan: writes the snapshot to a file, and applies the log to it by the state machine of a member.
 */
final class RestoreReplay implements Closeable {
    private final Repository.Means means;
    private final RestorePlan route;
    private final Path file;
    private final Progress progress;
    private final long totalBytes;
    private long doneBytes;
    private @Nullable OfflineState state;
    private Position position;
    private long entries;

    RestoreReplay(Repository.Means means, RestorePlan route, Path file, Progress progress) {
        this.means = means;
        this.route = route;
        this.file = file;
        this.progress = progress;
        this.totalBytes = route.sizeBytes();
        this.position = route.snapshot().at();
    }

    /**
     * Writes the snapshot to the file, and opens it.
     *
     * @throws CorruptObjectException if the snapshot is corrupt, or is not what its name says
     */
    void openSnapshot() throws IOException {
        var snapshot = route.snapshot();
        var disk = means.environment().disk();
        try (var out = disk.openForWriting(file)) {
            out.truncate(0);
            SnapshotCodec.read(
                    means.catalog(), snapshot, means.keys(), out::write, count -> advance("snapshot", count));
        }
        advance("index", 0);
        var opened = means.tools().open(file);
        state = opened;
        if (opened.index() < position.index() || opened.revision() != position.revision()) {
            throw new CorruptObjectException(
                    snapshot.object(),
                    "has revision " + opened.revision() + " at index " + opened.index()
                            + ", which does not match its name",
                    null);
        }
        var differs = difference(snapshot);
        if (differs.isPresent()) {
            throw new CorruptObjectException(snapshot.object(), "has " + differs.get(), null);
        }
    }

    /** Compares the state with the hash that the member has recorded for a snapshot; empty if they are equal. */
    Optional<String> difference(StoredSnapshot recorded) {
        int found = ((KvHash.Value) state().store().hashKv(0)).hash();
        int expected = recorded.name().hash().orElse(found);
        return found == expected
                ? Optional.empty()
                : Optional.of("hash " + Integer.toUnsignedString(found) + " at "
                        + recorded.at().text() + ", but the member recorded " + Integer.toUnsignedString(expected));
    }

    /**
     * Applies the log up to an index, but not beyond the revision of the plan, if it has one.
     *
     * @throws CorruptObjectException if a chunk is corrupt, or does not continue the preceding log
     */
    void applyLog(long indexMax) throws IOException {
        var timeline = route.contents().name();
        ReadAhead.Reader reader = name -> Chunk.read(means.catalog(), timeline, name, means.keys());
        try (var chunks = new ReadAhead(route.chunks(), reader, means.environment())) {
            Anchor last = null;
            for (var name : route.chunks()) {
                means.catalog().requireOpen();
                var chunk = chunks.next();
                if (last != null && !chunk.continues(last)) {
                    throw new CorruptObjectException(
                            name.in(timeline),
                            "does not belong to the same history as the preceding log entries",
                            null);
                }
                for (var record : chunk.records()) {
                    if (position.index() < record.entry().index()) {
                        if (indexMax <= position.index() || hasRevision()) {
                            advance("log", totalBytes - doneBytes);
                            return;
                        }
                        apply(record, name);
                    }
                }
                last = name.last();
                advance("log", name.sizeBytes());
            }
        }
    }

    private boolean hasRevision() {
        return route.recoveryTarget() instanceof RecoveryTarget.Revision wanted
                && wanted.revision() <= position.revision();
    }

    private void apply(BackupEntry record, ChunkName name) throws IOException {
        var entry = record.entry();
        if (state().index() < entry.index()) {
            state().apply(entry);
            entries++;
        } else if (!entry.data().isEmpty()) {
            throw new CorruptObjectException(route.snapshot().object(), "is newer than its name indicates", null);
        }
        long revision = state().revision();
        if (record.revision() != 0 && record.revision() != revision) {
            throw new CorruptObjectException(
                    name.in(route.contents().name()),
                    "does not match the snapshot " + route.snapshot().object() + ": entry " + entry.index()
                            + " results in revision " + revision + ", but the member recorded " + record.revision(),
                    null);
        }
        position = new Position(entry.index(), revision, Instant.ofEpochMilli(record.millis()));
    }

    private void advance(String step, long bytes) {
        doneBytes += bytes;
        progress.report(step, doneBytes, totalBytes);
    }

    OfflineState state() {
        return Objects.requireNonNull(state, "the snapshot is not open");
    }

    TimelineName timeline() {
        return route.contents().name();
    }

    Position position() {
        return position;
    }

    /** Returns how many entries were applied. */
    long entries() {
        return entries;
    }

    @Override
    public void close() throws IOException {
        var open = state;
        state = null;
        if (open != null) {
            open.close();
        }
    }
}
