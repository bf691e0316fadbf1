// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.raft.Entry;
import org.kvorum.raft.RaftCodec;

/** Finds entries in the segments, with one record for each run of consecutive entries. Thread-safe. */
final class EntryIndex {
    private static final int RUNS_PER_SEGMENT = 128;

    private final Disk disk;
    private final WalOptions options;

    /** By their first index. A run replaces the entries of earlier runs from that index on. */
    private final TreeMap<Long, Run> runs = new TreeMap<>();

    private @Nullable Run newest;

    /** The last entry that is in its file. */
    private long written;

    private static final class Run {
        final SegmentName segment;
        final long start;
        final int crc;
        long end;
        long lastIndex;

        Run(SegmentName segment, long start, int crc) {
            this.segment = segment;
            this.start = start;
            this.crc = crc;
        }
    }

    EntryIndex(Disk disk, WalOptions options) {
        this.disk = disk;
        this.options = options;
    }

    /**
     * Adds an entry, which replaces all from its index on. It can be read after {@link #written}.
     *
     * @param start the position of its record
     * @param crc the checksum before its record
     */
    synchronized void add(long index, SegmentName segment, long start, long end, int crc) {
        var run = newest;
        if (run == null
                || run.lastIndex + 1 != index
                || run.segment.sequence() != segment.sequence()
                || options.segmentBytes() / RUNS_PER_SEGMENT <= start - run.start) {
            run = new Run(segment, start, crc);
            newest = run;
            runs.tailMap(index).clear();
            runs.put(index, run);
            written = Math.min(written, index - 1);
        }
        run.end = end;
        run.lastIndex = index;
    }

    /** Records that all added entries are in their files. */
    synchronized void written() {
        written = newest == null ? 0 : newest.lastIndex;
    }

    /** Returns whether the segment, or an earlier one, has entries from the index on. */
    synchronized boolean hasFrom(long index, SegmentName segment) {
        return runs.values().stream()
                .takeWhile(run -> run.segment.sequence() <= segment.sequence())
                .anyMatch(run -> index <= run.lastIndex);
    }

    /** Forgets a segment that is purged. */
    synchronized void remove(SegmentName segment) {
        runs.values().removeIf(run -> run.segment.sequence() <= segment.sequence());
    }

    /** See {@link org.kvorum.api.wal.Wal#read}. */
    List<Entry> read(long from) throws IOException {
        return FileWalFactory.confirmed(() -> readOnce(from));
    }

    private List<Entry> readOnce(long from) throws IOException {
        Run run;
        long first;
        long last;
        long end;
        synchronized (this) {
            var found = runs.floorEntry(from);
            if (found == null) {
                return List.of();
            }
            var next = runs.higherKey(from);
            run = found.getValue();
            first = found.getKey();
            last = Math.min(Math.min(written, run.lastIndex), next == null ? Long.MAX_VALUE : next - 1);
            end = run.end;
        }
        var entries = new ArrayList<Entry>();
        if (last < from) {
            return List.copyOf(entries);
        }
        try (var reader = new LogReader(disk, options.walDirectory(), List.of(run.segment))) {
            reader.resume(run.start, run.crc, end);
            for (long index = first; index <= last; index++) {
                var entry = next(reader, index);
                if (from <= index) {
                    entries.add(entry);
                }
            }
        }
        return List.copyOf(entries);
    }

    private static Entry next(LogReader reader, long index) throws IOException {
        boolean more = reader.next();
        while (more && reader.type() != RecordType.ENTRY) {
            more = reader.next();
        }
        try {
            var entry = more ? RaftCodec.decodeEntry(reader.data()) : null;
            if (entry == null || entry.index() != index) {
                throw reader.corrupt("entry " + index + " is missing");
            }
            return entry;
        } catch (WireFormatException e) {
            // The checksum does not include the type of a record.
            var failure = reader.corrupt("entry " + index + " is malformed");
            failure.initCause(e);
            throw failure;
        }
    }

    /** Returns a view of entries that holds only one run in memory. It is valid until they are replaced or purged. */
    List<Entry> list(long first, int size) {
        return new AbstractList<>() {
            private List<Entry> run = List.of();
            private int runPlace;

            @Override
            public Entry get(int place) {
                Objects.checkIndex(place, size);
                if (place < runPlace || runPlace + run.size() <= place) {
                    try {
                        run = read(first + place);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    runPlace = place;
                }
                return run.get(place - runPlace);
            }

            @Override
            public int size() {
                return size;
            }
        };
    }
}
