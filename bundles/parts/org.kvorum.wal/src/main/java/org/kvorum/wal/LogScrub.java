// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.UnsupportedFormatException;
import org.kvorum.api.storage.ScrubPass;
import org.kvorum.api.wal.CorruptWalException;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;

/** A pass over the segments of an open log, oldest first, up to the end that the log had at its start. */
final class LogScrub implements ScrubPass {
    private final Disk disk;
    private final WalOptions options;
    private final Bytes metadata;
    private final SegmentLocks locks;
    private final Consumer<CorruptWalException> obsolete;
    private final SegmentName last;
    private final long lastBytes;
    private final Queue<SegmentName> segments = new ArrayDeque<>();
    private final long sizeBytes;

    private long offset;
    private int crc;

    /** The segment that was read to its end last, with {@link #crc}. */
    private @Nullable SegmentName previous;

    LogScrub(
            Disk disk,
            WalOptions options,
            Bytes metadata,
            SegmentLocks locks,
            FileWal.Newest newest,
            Consumer<CorruptWalException> obsolete)
            throws IOException {
        this.disk = disk;
        this.options = options;
        this.metadata = metadata;
        this.locks = locks;
        this.obsolete = obsolete;
        last = newest.name();
        lastBytes = newest.segment().position();
        // The locked ones are added by their names, so that a missing file is noticed.
        Stream.concat(SegmentName.list(disk, options.walDirectory()).stream(), locks.names().stream())
                .filter(name -> name.sequence() <= last.sequence())
                .distinct()
                .sorted(Comparator.comparingLong(SegmentName::sequence))
                .forEach(segments::add);
        sizeBytes = Math.max(0, segments.size() - 1) * options.segmentBytes() + lastBytes;
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public boolean isDone() {
        return segments.isEmpty();
    }

    @Override
    public long step(long bytesMax) throws IOException {
        var name = segments.element();
        try {
            return FileWalFactory.confirmed(() -> {
                try (var reader = new LogReader(disk, options.walDirectory(), List.of(name))) {
                    return read(name, reader, bytesMax);
                }
            });
        } catch (UnsupportedFormatException e) {
            // This process has read or written each record that a start needs.
            found(name, new CorruptWalException("WAL file " + e.finding()));
        } catch (NoSuchFileException e) {
            found(name, new CorruptWalException("WAL file " + path(name) + " is missing"));
        } catch (CorruptWalException e) {
            found(name, e);
        }
        segments.remove();
        offset = 0;
        previous = null;
        return 0;
    }

    private long read(SegmentName name, LogReader reader, long bytesMax) throws IOException {
        long start = offset;
        reader.resume(start, crc, name.equals(last) ? lastBytes : Long.MAX_VALUE);
        var before = previous;
        if (before != null && before.sequence() + 1 == name.sequence() && reader.crc() != crc) {
            var finding = "WAL file " + path(before) + " does not end with the checksum with which " + name + " begins";
            found(before, new CorruptWalException(finding));
        }
        var content = new LogContent(reader, WalSnapshot.START);
        boolean more = true;
        while (more && reader.offset() - start < bytesMax) {
            more = reader.next();
            if (more) {
                content.check(metadata);
            }
        }
        if (!more && (reader.torn() || (name.equals(last) && reader.offset() < lastBytes))) {
            throw reader.corrupt("a part of the file is missing");
        }
        crc = reader.crc();
        offset = more ? reader.offset() : 0;
        previous = more ? null : segments.remove();
        return reader.offset() - start;
    }

    /** Throws the corruption if a start would read the segment. A segment that was purged meanwhile is not corrupt. */
    private void found(SegmentName name, CorruptWalException corruption) throws IOException {
        if (locks.names().contains(name)) {
            throw corruption;
        }
        if (disk.exists(path(name))) {
            obsolete.accept(corruption);
        }
    }

    private Path path(SegmentName name) {
        return options.walDirectory().resolve(name.toString());
    }
}
