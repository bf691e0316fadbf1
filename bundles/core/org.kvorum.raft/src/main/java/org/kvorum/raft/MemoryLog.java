// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.kvorum.bytes.Bytes;

/**
 * The durable log, kept in memory in addition to the one on disk. The member fills it from disk at startup, and then
 * with every entry that has become durable.
 *
 * <p>Above a limit in bytes, the oldest entries are evicted: they still belong to the log, but are only on disk. The
 * member reads those that Raft {@linkplain #wanted wants}, and {@linkplain #lend lends} them to this log.
 *
 * <p>Belongs to the consensus thread, and must not change during a call of {@link Raft}. It never blocks.
 *
 * <p>Apart from the eviction, the design follows {@code MemoryStorage} of etcd-io/raft.
 */
public final class MemoryLog {
    /** The most evicted entries whose checksums are kept. */
    public static final int CHECKSUMS_MAX = 20_000;

    private HardState hardState = HardState.EMPTY;
    private ConfState confState = ConfState.EMPTY;
    private Snapshot snapshot = Snapshot.EMPTY;

    /** The term of the entry before the first one; the entry itself is compacted. */
    private long compactedTerm;

    private final EntryDeque entries = new EntryDeque(1);
    private final EvictedEntries evicted = new EvictedEntries();
    private final long bytesMax;
    private long bytes;
    private long firstIndex = 1;

    /** The indexes that {@link #fetch} has missed, oldest request first. */
    private final Set<Long> wanted = new LinkedHashSet<>();

    private final EntryDeque lent = new EntryDeque(0);

    /** Creates a log that evicts nothing. */
    public MemoryLog() {
        this(Long.MAX_VALUE);
    }

    /** Creates a log that keeps one entry more than fit in this positive number of bytes. */
    public MemoryLog(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * Stores everything that a {@link Ready} asked to save. Call it when that is durable, just before
     * {@link Raft#appended}.
     */
    public void store(Ready ready) {
        ready.snapshot().ifPresent(this::applySnapshot);
        append(ready.entries());
        ready.hardState().ifPresent(this::setHardState);
    }

    /** Sets the hard state. */
    public void setHardState(HardState hardState) {
        this.hardState = hardState;
    }

    /** Sets the initial membership; needed only if it differs from that of the latest snapshot. */
    public void setConfState(ConfState confState) {
        this.confState = confState;
    }

    /**
     * Appends consecutive entries. They replace existing entries from the same index on; entries that are compacted
     * already are skipped.
     *
     * @throws IllegalArgumentException if the entries would leave a gap
     */
    public void append(List<Entry> appended) {
        if (appended.isEmpty() || appended.get(appended.size() - 1).index() < firstIndex()) {
            return;
        }
        long from = appended.get(0).index();
        if (lastIndex() + 1 < from) {
            throw new IllegalArgumentException("entry " + from + " does not follow " + lastIndex());
        }
        int skipped = (int) Math.max(0, firstIndex() - from);
        truncateFrom(from + skipped);
        for (int i = skipped; i < appended.size(); i++) {
            var entry = appended.get(i);
            entries.add(entry);
            bytes += entry.retainedBytes();
            while (bytesMax < bytes
                    && bytesMax <= bytes - entries.get(firstInMemory()).retainedBytes()) {
                evicted.add(entries.get(firstInMemory()));
                dropBefore(firstInMemory() + 1);
            }
        }
    }

    private void truncateFrom(long index) {
        if (index < firstInMemory()) {
            evicted.truncateFrom(index);
            entries.restartAt(index);
            bytes = 0;
        } else {
            bytes -= bytesOf(index, entries.endIndex());
            entries.truncateFrom(index);
        }
    }

    private void dropBefore(long index) {
        bytes -= bytesOf(firstInMemory(), index);
        entries.dropBefore(index);
    }

    private long bytesOf(long low, long high) {
        long sum = 0;
        for (long index = low; index < high; index++) {
            sum += entries.get(index).retainedBytes();
        }
        return sum;
    }

    /** Estimates the size of the evicted entries after the index. */
    public long evictedBytesAfter(long index) {
        long from = Math.max(index + 1, firstIndex);
        return from < firstInMemory() ? evicted.bytesFrom(from) : 0;
    }

    /** Returns the index of the evicted entry for which Raft has waited longest; 0 if there is none. */
    public long wanted() {
        if (!wanted.isEmpty()) {
            wanted.removeIf(index -> index < firstIndex || firstInMemory() <= index);
        }
        return wanted.isEmpty() ? 0 : wanted.iterator().next();
    }

    /**
     * Ends the request for an index, and lets Raft see evicted entries during a task. Ignores those that the log has
     * replaced since they were read.
     *
     * @param read consecutive entries from the index on
     * @param task calls {@link Raft#entriesFetched}, and takes all Readies
     */
    public void lend(long index, List<Entry> read, Runnable task) {
        wanted.remove(index);
        lent.restartAt(index);
        for (var entry : read) {
            if (entry.index() < firstIndex || lastIndex() < entry.index() || term(entry.index()) != entry.term()) {
                break;
            }
            lent.add(entry);
        }
        task.run();
        lent.restartAt(0);
    }

    /**
     * Returns whether {@link #entries} can begin at this index now. If not, the member has the entry read in the
     * background, and {@link Raft#entriesFetched} follows.
     */
    public boolean fetch(long index) {
        if (firstInMemory() <= index || (lent.firstIndex() <= index && index < lent.endIndex())) {
            return true;
        }
        wanted.add(index);
        return false;
    }

    /** Replaces the whole log by a snapshot from the leader; ignores a snapshot older than the current one. */
    public void applySnapshot(Snapshot newer) {
        if (snapshot.index() < newer.index()) {
            snapshot = newer;
            confState = newer.confState();
            compactedTerm = newer.term();
            firstIndex = newer.index() + 1;
            entries.restartAt(firstIndex);
            evicted.truncateFrom(0);
            bytes = 0;
        }
    }

    /**
     * Creates a snapshot of the state after {@code index} and returns it. The entries stay until {@link #compact}.
     *
     * @param index an applied index after that of the current snapshot
     * @param members the membership at that index
     * @throws IllegalArgumentException if there is no such entry, or a later snapshot
     */
    public Snapshot createSnapshot(long index, ConfState members, Bytes data) {
        if (index <= snapshot.index() || lastIndex() < index) {
            throw new IllegalArgumentException(
                    "snapshot at " + index + " in (" + snapshot.index() + ", " + lastIndex() + "]");
        }
        snapshot = new Snapshot(index, term(index), members, data);
        return snapshot;
    }

    /**
     * Removes all entries up to {@code index}, which a snapshot must cover. Does nothing if they are removed already.
     *
     * @throws IllegalArgumentException if no snapshot covers them
     */
    public void compact(long index) {
        if (snapshot.index() < index) {
            throw new IllegalArgumentException(
                    "compaction to " + index + " beyond the snapshot at " + snapshot.index());
        }
        if (firstIndex() <= index) {
            compactedTerm = term(index);
            firstIndex = index + 1;
            evicted.dropBefore(firstIndex);
            dropBefore(Math.max(firstIndex, firstInMemory()));
        }
    }

    /** Returns the last saved hard state; called once, at startup. */
    public HardState hardState() {
        return hardState;
    }

    /** Returns the membership at {@link RaftConfig#applied}; called once, at startup. */
    public ConfState confState() {
        return confState;
    }

    /** Returns the index of the first entry, which follows the last compacted one. */
    public long firstIndex() {
        return firstIndex;
    }

    /** Returns the index from which all entries are in memory. Of earlier ones, only terms and checksums are. */
    public long firstInMemory() {
        return entries.firstIndex();
    }

    /** Returns the last index, {@code firstIndex() - 1} if there are no entries. */
    public long lastIndex() {
        return entries.endIndex() - 1;
    }

    /** Returns the term of the entry; {@code firstIndex() - 1 <= index <= lastIndex()}. */
    public long term(long index) {
        if (firstInMemory() <= index) {
            return entries.get(index).term();
        }
        return index == firstIndex - 1 ? compactedTerm : evicted.term(index);
    }

    /** Returns the {@link Entry#checksum} of an entry before {@link #firstInMemory}; 0 if it is unknown. */
    public int evictedChecksum(long index) {
        return firstIndex <= index && index < firstInMemory() ? evicted.checksum(index) : 0;
    }

    /**
     * Returns the entries from {@code low} (inclusive) to {@code high} (exclusive), limited to {@code maxBytes} as
     * counted by {@link RaftCodec#entrySize}, but at least one; {@code firstIndex() <= low < high <= lastIndex() + 1}.
     * Before {@link #firstInMemory}, {@link #fetch} must have returned true, and the result may end early.
     */
    public List<Entry> entries(long low, long high, long maxBytes) {
        return firstInMemory() <= low
                ? entries.slice(low, high, maxBytes)
                : lent.slice(low, Math.min(high, lent.endIndex()), maxBytes);
    }

    /**
     * Returns the latest snapshot, or {@link Snapshot#EMPTY} if none can be sent now. Its index is at least
     * {@code firstIndex() - 1}.
     */
    public Snapshot snapshot() {
        return snapshot;
    }
}
