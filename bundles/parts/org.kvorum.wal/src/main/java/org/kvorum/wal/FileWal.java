// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskLockedException;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.storage.ScrubPass;
import org.kvorum.api.wal.CorruptWalException;
import org.kvorum.api.wal.Wal;
import org.kvorum.api.wal.WalException;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;
import org.kvorum.raft.RaftCodec;
import org.kvorum.raft.Snapshot;

/**
 * An open log for appending.
 *
 * <p>The format of the segments and their records is that of etcd's WAL, as is the way to cut, lock and release them.
 */
final class FileWal implements Wal {
    /** A batch is written in parts of about this size, so that a large one needs no second copy in memory. */
    private static final int WRITE_BYTES = 1 << 20;

    /** Retained segments leave as much free space as they use, and space for this many segments. */
    private static final int FREE_SEGMENTS_MIN = 4;

    /** The name of a new segment until its first records are durable. */
    static final String TEMPORARY = "0.tmp";

    private final Disk disk;
    private final WalOptions options;
    private final SegmentLocks locks;
    private final DeletedSegments deleted;
    private final SnapshotFiles snapshots;
    private final FrameEncoder encoder;
    private final EntryIndex positions;
    private final Bytes metadata;
    private final WalSeries series;
    private final FailPoints failPoints;
    private Segment tail;
    private SyncWindow unsynced = new SyncWindow();
    private volatile Newest newest;
    private volatile long retained = Long.MAX_VALUE;
    private HardState hardState;
    private long lastIndex;
    private boolean failed;
    private boolean closed;

    /** The end of an existing log, from which appending continues. */
    record End(SegmentName segment, int crc, HardState hardState, long lastIndex, EntryIndex positions) {}

    /** The last segment that has its final name. */
    record Newest(SegmentName name, Segment segment) {}

    FileWal(
            Disk disk,
            WalOptions options,
            SegmentLocks locks,
            Segment tail,
            Bytes metadata,
            End end,
            WalSeries series,
            FailPoints failPoints) {
        this.failPoints = failPoints;
        this.series = series;
        this.disk = disk;
        this.options = options;
        this.locks = locks;
        this.deleted = new DeletedSegments(disk, options);
        this.snapshots = new SnapshotFiles(disk, options.snapDirectory(), options.fsync(), series);
        this.encoder = new FrameEncoder(end.crc());
        this.positions = end.positions();
        this.metadata = metadata;
        this.tail = tail;
        this.newest = new Newest(end.segment(), tail);
        this.hardState = end.hardState();
        this.lastIndex = end.lastIndex();
    }

    /** Writes the first records of a log and makes them durable; returns the checksum to continue from. */
    static int writeHead(
            Segment segment, EntryIndex positions, Bytes metadata, List<Entry> entries, HardState hardState)
            throws IOException {
        var encoder = new FrameEncoder(0);
        encoder.crcRecord();
        encoder.record(RecordType.METADATA, metadata);
        encoder.record(RecordType.SNAPSHOT, SnapshotRecord.encode(WalSnapshot.START));
        entries.forEach(entry -> encode(entry, encoder, new Newest(SegmentName.FIRST, segment), positions));
        if (!hardState.equals(HardState.EMPTY)) {
            encoder.record(RecordType.HARD_STATE, RaftCodec.encode(hardState));
        }
        segment.write(encoder);
        segment.sync();
        positions.written();
        return encoder.crc();
    }

    private static void encode(Entry entry, FrameEncoder encoder, Newest target, EntryIndex positions) {
        long position = target.segment().position();
        long start = position + encoder.length();
        int crc = encoder.crc();
        encoder.entry(entry);
        positions.add(entry.index(), target.name(), start, position + encoder.length(), crc);
    }

    @Override
    public void append(List<Entry> entries, @Nullable HardState newState) throws IOException {
        guard(() -> {
            beginWrite();
            for (var entry : entries) {
                encode(entry, encoder, newest, positions);
                unsynced.add(RecordType.ENTRY);
                lastIndex = entry.index();
                if (encoder.length() >= WRITE_BYTES) {
                    tail.write(encoder);
                }
            }
            if (newState != null && !newState.equals(hardState) && !newState.equals(HardState.EMPTY)) {
                encoder.record(RecordType.HARD_STATE, RaftCodec.encode(newState));
                unsynced.add(RecordType.HARD_STATE);
                hardState = newState;
            }
            tail.write(encoder);
            positions.written();
            if (tail.isFull()) {
                cut();
            }
        });
    }

    @Override
    public void sync() throws IOException {
        failPoints.reach(FailPoint.WAL_BEFORE_SYNC);
        guard(this::syncTail);
        failPoints.reach(FailPoint.WAL_AFTER_SYNC);
    }

    private void beginWrite() throws IOException {
        if (unsynced.isFull() || !tail.isPrepared()) {
            syncTail();
        }
    }

    private void syncTail() throws IOException {
        tail.prepare();
        tail.sync();
        unsynced = new SyncWindow();
    }

    @Override
    public void saveSnapshot(Snapshot snapshot) throws IOException {
        guard(() -> {
            beginWrite();
            if (!snapshot.isEmpty()) {
                snapshots.save(snapshot);
            }
            var record = new WalSnapshot(snapshot.index(), snapshot.term(), snapshot.confState());
            encoder.record(RecordType.SNAPSHOT, SnapshotRecord.encode(record));
            lastIndex = Math.max(lastIndex, snapshot.index());
            tail.write(encoder);
            syncTail();
        });
    }

    @Override
    public List<Entry> read(long index) throws IOException {
        return positions.read(index);
    }

    @Override
    public void retain(long index) {
        retained = index;
    }

    @Override
    public void release(long index) throws IOException {
        guard(() -> locks.release(index));
    }

    @Override
    public int purge() throws IOException {
        check();
        return purgeSegments() + snapshots.purge(options.snapshotsMax());
    }

    private int purgeSegments() throws IOException {
        var names = SegmentName.list(disk, options.walDirectory());
        int surplus = options.walsMax() == 0 ? 0 : names.size() - options.walsMax();
        int purged = 0;
        while (purged < surplus && names.get(purged).sequence() < locks.oldest().sequence()) {
            var name = names.get(purged);
            if (isRetained(name, surplus - purged) || !deleteUnlocked(path(name))) {
                break;
            }
            positions.remove(name);
            purged++;
        }
        return purged;
    }

    private boolean isRetained(SegmentName name, int surplus) {
        return positions.hasFrom(retained, name)
                && (surplus + FREE_SEGMENTS_MIN) * options.segmentBytes()
                        <= disk.freeBytes(options.walDirectory()).orElse(Long.MAX_VALUE);
    }

    /** Deletes a segment unless another process, such as a backup, has locked it; returns whether it was deleted. */
    private boolean deleteUnlocked(Path file) throws IOException {
        var probe = new SegmentLocks(disk, options.walDirectory());
        try {
            probe.add(SegmentName.FIRST, file);
        } catch (WalException e) {
            if (e.getCause() instanceof DiskLockedException) {
                return false;
            }
            throw e;
        }
        try {
            deleted.delete(file);
        } finally {
            probe.releaseAll();
        }
        return true;
    }

    /**
     * Closes the segment and starts the next one. The new file gets its final name when its first records are durable,
     * so no segment is ever without them.
     */
    private void cut() throws IOException {
        tail.trim();
        tail.sync();
        unsynced = new SyncWindow();
        var name = newest.name().next(lastIndex + 1);
        var temporary = options.walDirectory().resolve(TEMPORARY);
        disk.delete(temporary);
        locks.add(name, temporary);
        var next = Segment.create(disk, temporary, options, series);
        var last = tail;
        tail = next;
        last.close();
        encoder.crcRecord();
        encoder.record(RecordType.METADATA, metadata);
        if (!hardState.equals(HardState.EMPTY)) {
            encoder.record(RecordType.HARD_STATE, RaftCodec.encode(hardState));
        }
        next.write(encoder);
        next.sync();
        disk.rename(temporary, path(name));
        if (options.fsync()) {
            disk.syncDirectory(options.walDirectory());
        }
        next.renamed(path(name));
        newest = new Newest(name, next);
    }

    private Path path(SegmentName name) {
        return options.walDirectory().resolve(name.toString());
    }

    @Override
    public boolean reclaim() throws IOException {
        return deleted.shrink();
    }

    @Override
    public ScrubPass scrub(Consumer<CorruptWalException> obsolete) throws IOException {
        return new LogScrub(disk, options, metadata, locks, newest, obsolete);
    }

    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        try (var last = tail) {
            if (!failed && last.isPrepared()) {
                last.sync();
            }
        } finally {
            locks.releaseAll();
            deleted.close();
        }
    }

    @FunctionalInterface
    private interface Step {
        void run() throws IOException;
    }

    /** Runs a step. After a failure it is unknown what is on the disk, so the log rejects all further steps. */
    private void guard(Step step) throws IOException {
        check();
        failed = true;
        step.run();
        failed = false;
    }

    private void check() throws WalException {
        if (closed || failed) {
            throw new WalException("the WAL in " + options.walDirectory() + " is "
                    + (closed ? "closed" : "not usable after an error: restart the member"));
        }
    }
}
