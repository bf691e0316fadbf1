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
import org.kvorum.api.backup.Moment;
import org.kvorum.api.backup.Position;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.offline.OfflineState;
import org.kvorum.backup.format.Anchor;
import org.kvorum.backup.format.Chunk;
import org.kvorum.backup.format.ChunkName;
import org.kvorum.backup.format.DamagedObjectException;
import org.kvorum.backup.format.Images;
import org.kvorum.backup.format.LogRecord;
import org.kvorum.backup.format.StoredImage;

/** Follows a route: writes the image to a file, and applies the log to it by the state machine of a member. */
final class Replay implements Closeable {
    private final Repository.Means means;
    private final Route route;
    private final Path file;
    private final Progress progress;
    private final long totalBytes;
    private long doneBytes;
    private @Nullable OfflineState state;
    private Position position;
    private long entries;

    Replay(Repository.Means means, Route route, Path file, Progress progress) {
        this.means = means;
        this.route = route;
        this.file = file;
        this.progress = progress;
        this.totalBytes = route.sizeBytes();
        this.position = route.image().at();
    }

    /**
     * Writes the image to the file, and opens it.
     *
     * @throws DamagedObjectException if the image is damaged, or is not what its name says
     */
    void openImage() throws IOException {
        var image = route.image();
        var disk = means.environment().disk();
        try (var out = disk.openForWriting(file)) {
            out.truncate(0);
            Images.read(means.catalog(), image, means.keys(), out::write, count -> advance("image", count));
        }
        advance("index", 0);
        var opened = means.tools().open(file);
        state = opened;
        if (opened.index() < position.index() || opened.revision() != position.revision()) {
            throw new DamagedObjectException(
                    image.object(),
                    "has the revision " + opened.revision() + " at the index " + opened.index() + ", unlike its name",
                    null);
        }
        var differs = difference(image);
        if (differs.isPresent()) {
            throw new DamagedObjectException(image.object(), "has " + differs.get(), null);
        }
    }

    /** Compares the state with the hash that the member has recorded for an image; empty if they are equal. */
    Optional<String> difference(StoredImage recorded) {
        int found = ((KvHash.Value) state().store().hashKv(0)).hash();
        int expected = recorded.name().hash().orElse(found);
        return found == expected
                ? Optional.empty()
                : Optional.of("the hash " + Integer.toUnsignedString(found) + " at "
                        + recorded.at().text() + ", but the member had " + Integer.toUnsignedString(expected));
    }

    /**
     * Applies the log up to an index, but not beyond the revision of the route, if it has one.
     *
     * @throws DamagedObjectException if a chunk is damaged, or does not fit to what is before it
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
                    throw new DamagedObjectException(
                            name.in(timeline), "belongs to another history than the log before it", null);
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
        return route.moment() instanceof Moment.Revision wanted && wanted.revision() <= position.revision();
    }

    private void apply(LogRecord record, ChunkName name) throws IOException {
        var entry = record.entry();
        if (state().index() < entry.index()) {
            state().apply(entry);
            entries++;
        } else if (!entry.data().isEmpty()) {
            throw new DamagedObjectException(route.image().object(), "is newer than its name says", null);
        }
        long revision = state().revision();
        if (record.revision() != 0 && record.revision() != revision) {
            throw new DamagedObjectException(
                    name.in(route.contents().name()),
                    "does not fit to the image " + route.image().object() + ": the entry " + entry.index()
                            + " makes the revision " + revision + ", but the member had " + record.revision(),
                    null);
        }
        position = new Position(entry.index(), revision, Instant.ofEpochMilli(record.millis()));
    }

    private void advance(String step, long bytes) {
        doneBytes += bytes;
        progress.report(step, doneBytes, totalBytes);
    }

    OfflineState state() {
        return Objects.requireNonNull(state, "the image is not open");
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
