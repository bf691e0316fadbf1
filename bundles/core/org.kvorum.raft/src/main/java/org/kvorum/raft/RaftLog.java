// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kvorum.bytes.Bytes;

/**
 * The log of one member (paper, sections 5.3 and 7). Six positions divide it; any part may be empty:
 *
 * <pre>
 * compacted |   evicted   |   durable, in memory   |    written    | being written |    new    |
 *            firstIndex    firstInMemory    durable     lastWritten       submitted   lastIndex
 * </pre>
 *
 * <p>Evicted entries are only on disk. Written entries are those of a write that completed after the term had changed,
 * or after its last entry was replaced. They have reached the disk, but count as durable only when a later write
 * completes: see {@link #written}. Usually there are none, and {@code lastWritten} is at or below {@code durable}.
 *
 * <p>The commit index lies anywhere from {@code firstIndex - 1} to {@code lastIndex}: a quorum may be faster than the
 * own disk. The server fills the log with the {@code load} methods before {@link Raft} starts. Later it reads and
 * compacts the log, and lends it evicted entries. Belongs to Raft's thread; no method blocks.
 */
public final class RaftLog {
    /** The number of evicted entries, the newest ones, whose checksums are kept. */
    public static final int CHECKSUMS_MAX = 20_000;

    private final long budget;
    private final EntryDeque memory = new EntryDeque(1);
    private EvictedEntries evicted = new EvictedEntries();

    private long firstIndex = 1;
    private long termBeforeFirst;
    private long durable;
    private long submitted;
    private long committed;
    private long lastWritten;

    /** The index of the last membership change, or 0 if all are committed. No other change can be uncommitted. */
    private long lastChange;

    /** The size of the durable entries in memory. Others do not count, because they could not be read back. */
    private long durableBytes;

    private Snapshot snapshot = Snapshot.EMPTY;
    private Optional<Snapshot> snapshotToSubmit = Optional.empty();
    private boolean snapshotPending;
    private HardState savedHardState = HardState.EMPTY;
    private ConfState initialMembership = ConfState.EMPTY;

    private final Set<Long> wanted = new LinkedHashSet<>();
    private List<Entry> lent = List.of();

    /** Creates an empty log that evicts nothing. */
    public RaftLog() {
        this(Long.MAX_VALUE);
    }

    /** Creates an empty log that evicts an entry when the durable ones after it retain {@code budget} bytes. */
    public RaftLog(long budget) {
        this.budget = budget;
    }

    // ------------------------------------------------------------ loading

    /** Replaces the log and the initial membership by a saved snapshot, if that is newer than the latest one. */
    public void loadSnapshot(Snapshot saved) {
        if (snapshot.index() < saved.index()) {
            restartAfter(saved);
            initialMembership = saved.confState();
        }
    }

    /**
     * Loads durable entries, which replace the log from their first index on; skips compacted ones. The list is read
     * once, in order, so it may be lazy and larger than the heap. A gap is an {@link IllegalArgumentException}. Each
     * membership change commits the one before it, here and in {@link #append}.
     */
    public void loadEntries(List<Entry> saved) {
        for (int i = 0; i < saved.size(); i++) {
            var entry = saved.get(i);
            if (lastIndex() + 1 < entry.index()) {
                throw new IllegalArgumentException("gap between the entries " + lastIndex() + " and " + entry.index());
            }
            if (firstIndex <= entry.index()) {
                put(entry);
                submitted = entry.index();
                advanceDurable(entry.index());
            }
        }
    }

    /** Sets the hard state with which Raft starts. */
    public void loadHardState(HardState saved) {
        savedHardState = saved;
    }

    /** Sets the membership with which Raft starts: the one at {@link RaftConfig#applied}. */
    public void loadMembership(ConfState membership) {
        initialMembership = membership;
    }

    ConfState initialMembership() {
        return initialMembership;
    }

    // ------------------------------------------------------------ positions and terms

    /** Returns the first index that is not compacted. */
    public long firstIndex() {
        return firstIndex;
    }

    /** Returns the first index that is neither compacted nor evicted. */
    public long firstInMemory() {
        return memory.firstIndex();
    }

    /** Returns the last index that is known to be on disk, or the index of a pending snapshot. */
    public long durableIndex() {
        return durable;
    }

    long lastIndex() {
        return memory.endIndex() - 1;
    }

    long lastTerm() {
        return term(lastIndex());
    }

    long committed() {
        return committed;
    }

    /** Returns the term at the index, or 0 if it is unknown. That of the last compacted entry is known. */
    public long term(long index) {
        if (!knowsTerm(index)) {
            return 0;
        }
        if (index < firstIndex) {
            return termBeforeFirst;
        }
        return isEvicted(index) ? evicted.term(index) : memory.get(index).term();
    }

    boolean knowsTerm(long index) {
        return firstIndex - 1 <= index && index <= lastIndex();
    }

    boolean matches(long index, long term) {
        return knowsTerm(index) && term(index) == term;
    }

    /** Returns the last index up to {@code limit} whose term is unknown or at most {@code term}. */
    long lastIndexWithTermUpTo(long limit, long term) {
        long index = limit;
        while (0 < index && term < term(index)) {
            index--;
        }
        return index;
    }

    // ------------------------------------------------------------ replication

    /**
     * Adds an entry of the leader, whose predecessor must match. If the log has it already, nothing changes: a late
     * message must not shorten the log. Otherwise it replaces the log from its index on (paper, section 5.3).
     */
    void append(Entry entry) {
        requireNoConflict(entry);
        if (!matches(entry.index(), entry.term())) {
            put(entry);
        }
    }

    private void put(Entry entry) {
        if (entry.index() <= lastIndex()) {
            truncateFrom(entry.index());
        }
        memory.add(entry);
        if (entry.type() != EntryType.NORMAL) {
            // Own rule: its leader had applied the previous change. The saved commit index may be lost in a crash.
            committed = Math.max(committed, lastChange);
            lastChange = entry.index();
        }
    }

    private void truncateFrom(long index) {
        lastChange = lastChange < index ? lastChange : 0;
        durableBytes -= retainedBytes(index, durable);
        durable = Math.min(durable, index - 1);
        submitted = Math.min(submitted, index - 1);
        lastWritten = Math.min(lastWritten, index - 1);
        if (isEvicted(index)) {
            evicted.truncateFrom(index);
            memory.restartAt(index);
        } else {
            memory.truncateFrom(index);
        }
        lent = durablePrefix(lent);
    }

    /** Raises the commit index; it never falls. */
    void commitTo(long index) {
        if (lastIndex() < index) {
            throw new LostEntriesError("commit " + index + " beyond the last entry " + lastIndex()
                    + ": the log is corrupt, or an older copy has replaced it");
        }
        committed = Math.max(committed, index);
    }

    /** Checks a term of the leader's log: a leader has all committed entries (paper, section 5.4). */
    void requireNoConflict(long index, long term) {
        if (index <= committed && knowsTerm(index) && term(index) != term) {
            throw new DivergedLogError(index);
        }
    }

    /**
     * Own rule: also compares the data, committed or not, because two histories may have the same terms. Term 1 is
     * exempt: each initial member encodes its entries by itself.
     */
    void requireNoConflict(Entry entry) {
        long index = entry.index();
        requireNoConflict(index, entry.term());
        if (1 < entry.term() && matches(index, entry.term()) && hasOtherData(entry)) {
            throw new DivergedLogError(index);
        }
    }

    private boolean hasOtherData(Entry entry) {
        if (firstInMemory() <= entry.index()) {
            return !memory.get(entry.index()).data().equals(entry.data());
        }
        int checksum = evictedChecksum(entry.index());
        return checksum != 0 && checksum != entry.checksum();
    }

    // ------------------------------------------------------------ writing

    /** What one Ready saves, with the member's term and the end of the log when it was made. */
    record Write(Optional<Snapshot> snapshot, List<Entry> entries, long term, long lastIndex, long lastTerm) {}

    boolean hasWrite() {
        return submitted < lastIndex() || snapshotToSubmit.isPresent();
    }

    /** Returns what is new since the last call. */
    Write submit(long term) {
        var entries = entries(submitted + 1, lastIndex() + 1, Long.MAX_VALUE);
        var write = new Write(snapshotToSubmit, entries, term, lastIndex(), lastTerm());
        submitted = lastIndex();
        snapshotToSubmit = Optional.empty();
        return write;
    }

    /**
     * Records a completed write. Writes complete in order, so the log is durable up to the end of this one, unless that
     * entry was replaced. After a change of the term, it may have been replaced and put back, by writes that are still
     * running. In both cases a later write covers the entries.
     */
    void written(Write write, Optional<HardState> hardState, long currentTerm) {
        savedHardState = hardState.orElse(savedHardState);
        if (write.snapshot().isPresent() && write.snapshot().get().index() == snapshot.index()) {
            snapshotPending = false;
        }
        if (write.term() == currentTerm && matches(write.lastIndex(), write.lastTerm())) {
            advanceDurable(write.lastIndex());
        } else {
            write.entries().stream()
                    .filter(entry -> matches(entry.index(), entry.term()))
                    .forEach(entry -> lastWritten = entry.index());
        }
    }

    /** Like {@link #durableIndex}, but with the entries that a later write must cover. They may be acknowledged. */
    public long writtenIndex() {
        return Math.max(durable, lastWritten);
    }

    /** Returns the last hard state that was loaded or written. Its commit index may be above the durable index. */
    public HardState savedHardState() {
        return savedHardState;
    }

    private void advanceDurable(long index) {
        durableBytes += retainedBytes(durable + 1, index);
        durable = Math.max(durable, index);
        for (long i = firstInMemory(); i <= durable && budget <= durableBytes - retainedBytes(i, i); i++) {
            evicted.add(memory.get(i));
            releaseUpTo(i);
        }
    }

    private void releaseUpTo(long index) {
        durableBytes -= retainedBytes(firstInMemory(), index);
        memory.dropBefore(Math.max(firstInMemory(), index + 1));
    }

    private long retainedBytes(long first, long last) {
        long bytes = 0;
        for (long index = Math.max(first, firstInMemory()); index <= last; index++) {
            bytes += memory.get(index).retainedBytes();
        }
        return bytes;
    }

    // ------------------------------------------------------------ snapshots

    /** Returns the latest snapshot, which may be pending. */
    public Snapshot snapshot() {
        return snapshot;
    }

    /** Replaces the whole log by the leader's snapshot, which is pending until it is {@link #written}. */
    void install(Snapshot received) {
        restartAfter(received);
        snapshotToSubmit = Optional.of(received);
        snapshotPending = true;
    }

    /** Returns whether the log begins with a snapshot of the leader that is not on disk yet. */
    public boolean isSnapshotPending() {
        return snapshotPending;
    }

    private void restartAfter(Snapshot base) {
        snapshot = base;
        firstIndex = base.index() + 1;
        termBeforeFirst = base.term();
        durable = base.index();
        submitted = base.index();
        committed = base.index();
        lastWritten = 0;
        lastChange = 0;
        memory.restartAt(firstIndex);
        durableBytes = 0;
        evicted = new EvictedEntries();
        lent = List.of();
    }

    /** Records a snapshot of the own state machine. The index must be durable, and above that of the latest one. */
    public Snapshot createSnapshot(long index, ConfState membership, Bytes data) {
        if (index <= snapshot.index() || durable < index) {
            throw new IllegalArgumentException(
                    "snapshot at " + index + " is not in (" + snapshot.index() + ", " + durable + "]");
        }
        snapshot = new Snapshot(index, term(index), membership, data);
        return snapshot;
    }

    /** Discards any entries up to the index. The latest snapshot must cover them: followers receive it instead. */
    public void compact(long index) {
        if (snapshot.index() < index) {
            throw new IllegalArgumentException("compaction to " + index + " beyond the snapshot " + snapshot.index());
        }
        if (firstIndex <= index) {
            termBeforeFirst = term(index);
            firstIndex = index + 1;
            evicted.dropBefore(firstIndex);
            releaseUpTo(index);
        }
    }

    // ------------------------------------------------------------ reading

    /**
     * Returns the longest run from {@code from} to before {@code end} whose encoded size is within the limit, but at
     * least one entry. Returns none if the range is empty, or if {@link #fetch} fails. The range must be in the log.
     */
    public List<Entry> entries(long from, long end, long maxBytes) {
        if (end <= from || !fetch(from)) {
            return List.of();
        }
        // A run of lent entries continues in memory only if it includes the last durable entry.
        long limit = isEvicted(from) && !isLent(durable) ? Math.min(end, lentFrom() + lent.size()) : end;
        var run = new Entry[countWithin(from, limit, maxBytes)];
        for (int i = 0; i < run.length; i++) {
            run[i] = entry(from + i);
        }
        return List.of(run);
    }

    private int countWithin(long from, long end, long maxBytes) {
        long bytes = 0;
        for (long index = from; index < end; index++) {
            bytes += RaftCodec.entrySize(entry(index));
            if (maxBytes < bytes) {
                return (int) Math.max(1, index - from);
            }
        }
        return (int) (end - from);
    }

    private Entry entry(long index) {
        return isEvicted(index) ? lent.get((int) (index - lentFrom())) : memory.get(index);
    }

    /** Returns whether a committed entry after the index is a membership change, or is evicted and so may be one. */
    boolean mayChangeMembershipAfter(long index) {
        for (long i = Math.max(index + 1, firstIndex); i <= committed; i++) {
            if (isEvicted(i) || memory.get(i).type() != EntryType.NORMAL) {
                return true;
            }
        }
        return false;
    }

    // ------------------------------------------------------------ evicted entries (own rule)

    /** Returns whether the entry can be read now. If it is evicted and not lent, it becomes {@link #wanted}. */
    public boolean fetch(long index) {
        if (isEvicted(index) && !isLent(index)) {
            wanted.add(index);
            return false;
        }
        return true;
    }

    /** Returns the index that the server should read from disk: the oldest request that is still evicted, or 0. */
    public long wanted() {
        if (!wanted.isEmpty()) {
            wanted.removeIf(index -> !isEvicted(index));
        }
        return wanted.isEmpty() ? 0 : wanted.iterator().next();
    }

    /**
     * Ends the request for the index, and makes the entries readable while the task runs. The log may have changed
     * since they were read, so they count only up to the first one that is not in the durable log.
     */
    public void lend(long index, List<Entry> entries, Runnable task) {
        wanted.remove(index);
        lent = durablePrefix(entries);
        try {
            task.run();
        } finally {
            lent = List.of();
        }
    }

    private List<Entry> durablePrefix(List<Entry> entries) {
        return entries.stream().takeWhile(this::isDurable).toList();
    }

    private boolean isDurable(Entry entry) {
        return firstIndex <= entry.index() && entry.index() <= durable && matches(entry.index(), entry.term());
    }

    private boolean isLent(long index) {
        return !lent.isEmpty() && lentFrom() <= index && index < lentFrom() + lent.size();
    }

    private long lentFrom() {
        return lent.get(0).index();
    }

    private boolean isEvicted(long index) {
        return firstIndex <= index && index < firstInMemory();
    }

    /** Estimates the size of the evicted entries after the index. */
    public long evictedBytesAfter(long index) {
        long from = Math.max(index + 1, firstIndex);
        return isEvicted(from) ? evicted.bytesFrom(from) : 0;
    }

    /** Returns the {@link Entry#checksum} of an evicted entry; 0 if it is unknown, or the entry is not evicted. */
    public int evictedChecksum(long index) {
        return isEvicted(index) ? evicted.checksum(index) : 0;
    }
}
