// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.env.UnsupportedFormatException;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.wal.CorruptWalException;
import org.kvorum.api.wal.Wal;
import org.kvorum.api.wal.WalException;
import org.kvorum.api.wal.WalFactory;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.api.wal.WalRecovery;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;
import org.kvorum.raft.Snapshot;
import org.osgi.service.component.annotations.Component;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and opens logs in etcd's format. Thread-safe, and stateless except for metrics. */
@Component
public final class FileWalFactory implements WalFactory {
    private static final Logger LOG = LoggerFactory.getLogger(FileWalFactory.class);
    private static final int COPY_BYTES = 1 << 20;
    private static final long LOADED_BYTES_DEFAULT = 4 << 20;

    private final WalSeries series;
    private final FailPoints failPoints;

    /** The most bytes of entries that {@link #open} keeps in memory. */
    private final long loadedBytesMax;

    /** Creates a factory whose logs record no metrics. */
    public FileWalFactory() {
        series = WalSeries.none();
        failPoints = FailPoints.NONE;
        loadedBytesMax = LOADED_BYTES_DEFAULT;
    }

    /** Creates a factory whose logs record metrics. */
    public FileWalFactory(Metrics metrics, Environment environment) {
        series = new WalSeries(metrics, environment.ticker());
        failPoints = environment.failPoints();
        loadedBytesMax = environment.memory().part(Share.LOG);
    }

    @Override
    public WalFactory measuredBy(Metrics metrics, Environment environment) {
        return new FileWalFactory(metrics, environment);
    }

    @Override
    public boolean exists(Disk disk, WalOptions options) throws IOException {
        return !SegmentName.list(disk, options.walDirectory()).isEmpty();
    }

    @Override
    public Wal create(Disk disk, WalOptions options, Bytes metadata, List<Entry> entries, HardState hardState)
            throws IOException {
        var directory = options.walDirectory();
        if (exists(disk, options)) {
            throw new WalException("a WAL already exists in " + directory);
        }
        // Rename the file at the end, not the directory, which may be a link or a mount point, or contain other files.
        disk.createDirectories(directory);
        var file = directory.resolve(FileWal.TEMPORARY);
        disk.delete(file);
        var locks = new SegmentLocks(disk, directory);
        locks.add(SegmentName.FIRST, file);
        Segment segment = null;
        try {
            segment = Segment.create(disk, file, options, series);
            var positions = new EntryIndex(disk, options);
            int crc = FileWal.writeHead(segment, positions, metadata, entries, hardState);
            var named = directory.resolve(SegmentName.FIRST.toString());
            disk.rename(file, named);
            if (options.fsync()) {
                disk.syncDirectory(directory);
                if (directory.toAbsolutePath().getParent() != null) {
                    disk.syncDirectory(directory.toAbsolutePath().getParent());
                }
            }
            segment.renamed(named);
            var end = new FileWal.End(SegmentName.FIRST, crc, hardState, entries.size(), positions);
            return new FileWal(disk, options, locks, segment, metadata, end, series, failPoints);
        } catch (IOException e) {
            giveUp(segment, locks, e);
            throw e;
        }
    }

    @Override
    public Optional<WalSnapshot> newestSnapshot(Disk disk, WalOptions options, long upTo) throws IOException {
        var directory = options.walDirectory();
        var names = SegmentName.listAll(disk, directory);
        for (int first = names.size() - 1; first >= 0; first--) {
            // Each round reads to the end of the log, because only its last records show what is committed. Snapshot
            // records are in ascending order, so the newest one in the last segments is the newest of all.
            var last = names.subList(first, names.size());
            var newest = confirmed(() -> committedSnapshots(disk, directory, last)).stream()
                    .filter(snapshot -> snapshot.index() <= upTo)
                    .max(Comparator.comparingLong(WalSnapshot::index));
            if (newest.isPresent()) {
                return newest;
            }
        }
        return Optional.empty();
    }

    static List<WalSnapshot> committedSnapshots(Disk disk, Path directory, List<SegmentName> names) throws IOException {
        try (var reader = new LogReader(disk, directory, names)) {
            var content = new LogContent(reader, WalSnapshot.START);
            content.readWithoutEntries();
            long commit = content.hardState().commit();
            return content.snapshots().stream()
                    .filter(snapshot -> snapshot.index() <= commit)
                    .toList();
        }
    }

    @Override
    public WalRecovery open(Disk disk, WalOptions options, WalSnapshot start) throws IOException {
        return confirmed(() -> openOnce(disk, options, start));
    }

    interface Read<T> {
        T run() throws IOException;
    }

    /** Reports invalid content only if a second read finds it too. */
    static <T> T confirmed(Read<T> read) throws IOException {
        try {
            return read.run();
        } catch (CorruptWalException | UnsupportedFormatException e) {
            T result = read.run();
            LOG.atWarn()
                    .addKeyValue("error", e instanceof CorruptWalException wal ? wal.finding() : e.getMessage())
                    .log("a read has returned wrong data, but a second read is valid; check the disk and the memory");
            return result;
        }
    }

    private WalRecovery openOnce(Disk disk, WalOptions options, WalSnapshot start) throws IOException {
        var directory = options.walDirectory();
        var names = SegmentName.listFrom(disk, directory, start.index());
        var locks = new SegmentLocks(disk, directory);
        Segment segment = null;
        try {
            for (var name : names) {
                locks.add(name, directory.resolve(name.toString()));
            }
            var last = names.getLast();
            var path = directory.resolve(last.toString());
            var positions = new EntryIndex(disk, options);
            List<Entry> entries;
            LogContent content;
            long offset;
            int crc;
            boolean torn;
            UnconfirmedRecords unconfirmed;
            try (var reader = new LogReader(disk, directory, names)) {
                content = new LogContent(reader, start);
                entries = content.readEntries(positions, loadedBytesMax);
                reader.checkRest();
                checkStart(content, start, directory);
                torn = reader.torn();
                offset = reader.offset();
                crc = reader.crc();
                unconfirmed = new UnconfirmedRecords(directory, last, reader.synced(), reader.place());
            }
            segment = Segment.open(disk, path, options, offset, series, file -> {
                if (torn) {
                    keepBroken(disk, options, path, offset);
                }
                if (options.fsync()) {
                    unconfirmed.rewrite(disk, file);
                }
            });
            var end = new FileWal.End(last, crc, content.hardState(), content.lastIndex(), positions);
            var wal = new FileWal(disk, options, locks, segment, content.metadata(), end, series, failPoints);
            return new WalRecovery(wal, content.metadata(), content.hardState(), entries, content.snapshots());
        } catch (IOException e) {
            giveUp(segment, locks, e);
            throw e;
        }
    }

    @Override
    public Optional<Snapshot> readSnapshot(Disk disk, WalOptions options, WalSnapshot record) throws IOException {
        return confirmed(() -> new SnapshotFiles(disk, options.snapDirectory(), false, series).read(record));
    }

    private static void checkStart(LogContent content, WalSnapshot start, Path directory) throws WalException {
        var records = content.snapshots().stream()
                .filter(record -> record.index() == start.index())
                .toList();
        if (records.isEmpty()) {
            throw new CorruptWalException(
                    "the WAL in " + directory + " has no snapshot record for index " + start.index());
        }
        if (records.stream().anyMatch(record -> record.term() != start.term())) {
            throw new CorruptWalException("the WAL in " + directory + " has a snapshot record at index " + start.index()
                    + " whose term is not " + start.term());
        }
    }

    /** Copies a file before its incomplete last record is truncated. */
    private static void keepBroken(Disk disk, WalOptions options, Path path, long offset) throws IOException {
        var copy = path.resolveSibling(path.getFileName() + ".broken");
        LOG.atWarn()
                .addKeyValue("file", path)
                .addKeyValue("offset", offset)
                .addKeyValue("copy", copy)
                .log("the last WAL write is incomplete (torn write); removing it");
        disk.delete(copy);
        try (var from = disk.openForReading(path);
                var to = disk.openForWriting(copy)) {
            copy(from, to);
            if (options.fsync()) {
                to.sync();
            }
        }
    }

    private static void copy(DiskFile from, DiskFile to) throws IOException {
        var buffer = ByteBuffer.allocate(COPY_BYTES);
        long position = 0;
        for (int count = from.read(buffer, 0); count >= 0; count = from.read(buffer.clear(), position)) {
            to.write(buffer.flip(), position);
            position += count;
        }
    }

    private static void giveUp(@Nullable Segment segment, SegmentLocks locks, IOException cause) {
        try (segment) {
            locks.releaseAll();
        } catch (IOException again) {
            cause.addSuppressed(again);
        }
    }
}
