// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;
import org.kvorum.raft.RaftCodec;

/**
 * The content of a log, collected from its records.
 *
 * <p>The checksum of a record does not include its type. Therefore each record is also checked by the rules of its
 * type, so that a corrupt type is not mistaken for another one.
 */
final class LogContent {
    /**
     * No cluster has this many elections, while nearly all member ids are greater. So a member id in this place is
     * detected.
     */
    private static final long TERM_MAX = 1L << 48;

    private static final int HARD_STATE_FIELDS = 3;

    private final LogReader reader;
    /** Entries up to this index are skipped. */
    private final long start;

    private @Nullable Bytes metadata;
    private HardState hardState = HardState.EMPTY;

    /** The entries after the start; empty after {@link #bytesLeft} is used up. */
    private final List<Entry> entries = new ArrayList<>();

    private long bytesLeft;
    private int count;
    private final List<WalSnapshot> snapshots = new ArrayList<>();
    private long lastIndex;

    /** The term of the last entry with the index {@link #start}. */
    private long termAtStart;

    LogContent(LogReader reader, WalSnapshot start) {
        this.reader = reader;
        this.start = start.index();
        this.lastIndex = start.index();
        this.termAtStart = start.term();
    }

    /** Reads all records, and returns the entries. They stay on disk if they need more than this memory. */
    List<Entry> readEntries(EntryIndex positions, long bytesMax) throws IOException {
        bytesLeft = bytesMax;
        readAll(positions);
        positions.written();
        return bytesLeft < 0 ? positions.list(start + 1, count) : entries;
    }

    void readWithoutEntries() throws IOException {
        readAll(null);
    }

    private void readAll(@Nullable EntryIndex positions) throws IOException {
        while (reader.next()) {
            if (positions != null || reader.type() != RecordType.ENTRY) {
                read(positions);
            }
        }
        if (metadata == null) {
            throw reader.corrupt("it has no metadata");
        }
    }

    /** Checks the current record of a log with this metadata, without the entries before it. */
    void check(Bytes known) throws IOException {
        metadata = known;
        read(null);
    }

    private void read(@Nullable EntryIndex positions) throws IOException {
        try {
            switch (reader.type()) {
                case METADATA -> metadata(reader.data());
                case ENTRY -> {
                    var entry = RaftCodec.decodeEntry(reader.data());
                    checkTerm(entry.term());
                    if (positions != null) {
                        entry(entry);
                        if (start < entry.index()) {
                            reader.addTo(positions, entry.index());
                        }
                    }
                }
                case HARD_STATE -> hardState(reader.data());
                case SNAPSHOT -> snapshot(SnapshotRecord.decode(reader.data()));
                default -> {}
            }
        } catch (WireFormatException e) {
            var failure = reader.unsupported("is not a known " + reader.type() + " record: " + e.getMessage());
            failure.initCause(e);
            throw failure;
        }
    }

    private void metadata(Bytes data) throws IOException {
        if (metadata != null && !metadata.equals(data)) {
            throw reader.corrupt("its metadata differs from the rest of the WAL");
        }
        metadata = data;
    }

    private void entry(Entry entry) throws IOException {
        if (entry.index() <= start) {
            // It replaces all later entries that were written before it.
            entries.clear();
            count = 0;
            lastIndex = start;
            termAtStart = entry.index() == start ? entry.term() : termAtStart;
            return;
        }
        long place = entry.index() - start - 1;
        if (place > count) {
            throw reader.corrupt("entry " + entry.index() + " follows entry " + (start + count));
        }
        // Entries of a new leader replace uncommitted ones.
        count = Math.toIntExact(place + 1);
        bytesLeft -= entry.retainedBytes();
        if (bytesLeft < 0) {
            entries.clear();
        } else {
            entries.subList((int) place, entries.size()).clear();
            entries.add(entry);
        }
        lastIndex = entry.index();
    }

    private void hardState(Bytes data) throws IOException {
        var in = new WireReader(data);
        while (in.next()) {
            if (in.field() > HARD_STATE_FIELDS) {
                throw reader.unsupported("field " + in.field() + " is not one of a hard state");
            }
            in.skip();
        }
        var next = RaftCodec.decodeHardState(data);
        checkTerm(next.term());
        if (next.term() < hardState.term()) {
            throw reader.corrupt("the term decreases from " + hardState.term() + " to " + next.term());
        }
        hardState = next;
    }

    private void checkTerm(long term) throws IOException {
        if (term <= 0 || TERM_MAX <= term) {
            throw reader.corrupt("invalid term " + term);
        }
    }

    private void snapshot(WalSnapshot snapshot) {
        if (snapshot.index() == start && snapshot.term() != termAtStart) {
            // The leader's snapshot has replaced entries of another term, and with them all that follow.
            entries.clear();
            count = 0;
            lastIndex = start;
            termAtStart = snapshot.term();
        }
        snapshots.add(snapshot);
        lastIndex = Math.max(lastIndex, snapshot.index());
    }

    Bytes metadata() {
        return metadata == null ? Bytes.EMPTY : metadata;
    }

    HardState hardState() {
        return hardState;
    }

    List<WalSnapshot> snapshots() {
        return snapshots;
    }

    /** Returns the index of the last entry or snapshot. */
    long lastIndex() {
        return lastIndex;
    }
}
