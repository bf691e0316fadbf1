// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The log of the consensus: the durable entries in the storage, the unstable ones after them, and the committed and
 * applied indexes.
 *
 * <pre>
 *   first                applied   applying   committed            last
 *     |---------------------|---------|-----------|------------------|
 *     |------------- storage ----------------|------ unstable -------|
 * </pre>
 *
 * <p>The division of the log and the limit on applying entries follow etcd-io/raft.
 */
final class RaftLog {
    private final MemoryLog storage;
    private final Unstable unstable;
    private final long maxApplyBytes;

    private long committed;
    private long applied;

    /** The last index returned for applying. */
    private long applying;

    private final ArrayDeque<Batch> batches = new ArrayDeque<>();
    private long applyingBytes;
    private boolean applyingPaused;

    /** Committed entries that were returned together. */
    private record Batch(long lastIndex, long bytes, long payloadBytes) {}

    RaftLog(MemoryLog storage, long maxApplyBytes) {
        this.storage = storage;
        this.maxApplyBytes = maxApplyBytes;
        this.unstable = new Unstable(storage.lastIndex() + 1);
        this.committed = storage.firstIndex() - 1;
        this.applied = committed;
        this.applying = committed;
    }

    /** Continues after a restart. Applied entries were committed, even if the commit index on disk is lower. */
    void restart(long committedIndex, long appliedIndex) {
        commitTo(Math.max(committedIndex, appliedIndex));
        applied = Math.max(applied, appliedIndex);
        applying = applied;
    }

    // ------------------------------------------------------------ reading

    long firstIndex() {
        var snapshot = unstable.snapshot();
        return snapshot.isEmpty() ? storage.firstIndex() : snapshot.index() + 1;
    }

    /** Returns the index from which {@link #entriesFrom} never waits for the disk. */
    long firstInMemory() {
        return Math.max(firstIndex(), Math.min(storage.firstInMemory(), unstable.offset()));
    }

    long lastIndex() {
        return unstable.end() - 1;
    }

    long lastTerm() {
        return term(lastIndex());
    }

    /** Returns the last durable index. */
    long stableIndex() {
        return unstable.offset() - 1;
    }

    long committed() {
        return committed;
    }

    long applied() {
        return applied;
    }

    boolean hasTerm(long index) {
        return firstIndex() - 1 <= index && index <= lastIndex();
    }

    /** Returns the term of the entry, 0 if there is none or it was compacted. */
    long term(long index) {
        if (!hasTerm(index)) {
            return 0;
        }
        if (unstable.offset() <= index) {
            return unstable.get(index).term();
        }
        var snapshot = unstable.snapshot();
        return !snapshot.isEmpty() && index == snapshot.index() ? snapshot.term() : storage.term(index);
    }

    boolean matches(long index, long term) {
        return hasTerm(index) && term(index) == term;
    }

    /**
     * Returns whether another log has all entries committed here, by Raft's rule: a later last term, or the same last
     * term and at least the same length (paper, section 5.4.1).
     */
    boolean isUpToDate(long otherLastIndex, long otherLastTerm) {
        long ownTerm = lastTerm();
        return ownTerm < otherLastTerm || (ownTerm == otherLastTerm && lastIndex() <= otherLastIndex);
    }

    /**
     * Returns the entries from {@code low} on, limited to {@code maxBytes} but at least one, if there are any. Returns
     * none while the storage fetches them.
     */
    List<Entry> entriesFrom(long low, long maxBytes) {
        long end = unstable.end();
        long offset = unstable.offset();
        if (end <= low) {
            return List.of();
        }
        if (offset <= low) {
            return unstable.slice(low, end, maxBytes);
        }
        if (!storage.fetch(low)) {
            return List.of();
        }
        var stable = storage.entries(low, offset, maxBytes);
        if (stable.size() < offset - low || end == offset) {
            return stable;
        }
        long rest = maxBytes - bytesOf(stable);
        if (rest < RaftCodec.entrySize(unstable.get(offset))) {
            return stable;
        }
        var joined = new ArrayList<>(stable);
        joined.addAll(unstable.slice(offset, end, rest));
        return joined;
    }

    /**
     * Returns the last index up to {@code index} whose term is not above {@code term}; the logs cannot agree after it.
     * The search stops where the log is compacted.
     */
    long lastIndexWithTermUpTo(long index, long term) {
        long candidate = index;
        while (0 < candidate && hasTerm(candidate) && term < term(candidate)) {
            candidate--;
        }
        return candidate;
    }

    /** Returns the snapshot that replaces compacted entries; empty if there is none. */
    Snapshot snapshot() {
        var pending = unstable.snapshot();
        return pending.isEmpty() ? storage.snapshot() : pending;
    }

    // ------------------------------------------------------------ writing

    /** Appends an entry of this leader. */
    void append(Entry entry) {
        unstable.add(entry);
    }

    /** Throws {@link DivergedLogError} if the leader's entry has another term than a committed one. */
    void requireNoConflict(long index, long term) {
        if (index <= committed && hasTerm(index) && term(index) != term) {
            throw new DivergedLogError(index);
        }
    }

    /**
     * Own rule: like {@link #requireNoConflict(long, long)}, but compares the data too: two histories may have the same
     * terms.
     */
    void requireNoConflict(Entry entry) {
        requireNoConflict(entry.index(), entry.term());
        // Each initial member encodes the entries of the first term by itself.
        if (matches(entry.index(), entry.term())
                && firstIndex() <= entry.index()
                && 1 < entry.term()
                && hasOtherData(entry)) {
            throw new DivergedLogError(entry.index());
        }
    }

    private boolean hasOtherData(Entry entry) {
        if (firstInMemory() <= entry.index()) {
            return !entriesFrom(entry.index(), 0).get(0).data().equals(entry.data());
        }
        int checksum = storage.evictedChecksum(entry.index());
        return checksum != 0 && checksum != entry.checksum();
    }

    /**
     * Adds new entries from the leader after {@code previousIndex}; returns whether the log contains that entry (paper,
     * section 5.3).
     */
    boolean follow(long previousIndex, long previousTerm, List<Entry> entries, long leaderCommit) {
        if (!matches(previousIndex, previousTerm)) {
            return false;
        }
        int agreeing = 0;
        while (agreeing < entries.size()
                && matches(entries.get(agreeing).index(), entries.get(agreeing).term())) {
            requireNoConflict(entries.get(agreeing++));
        }
        if (agreeing < entries.size()) {
            var fresh = entries.subList(agreeing, entries.size());
            long from = fresh.get(0).index();
            if (from <= committed) {
                throw new AssertionError("entry " + from + " conflicts with a committed one, committed " + committed);
            }
            unstable.replaceFrom(fresh);
        }
        commitTo(Math.min(leaderCommit, previousIndex + entries.size()));
        return true;
    }

    /** Replaces the log by the leader's snapshot. */
    void restore(Snapshot snapshot) {
        committed = snapshot.index();
        unstable.restore(snapshot);
    }

    void commitTo(long index) {
        if (committed < index) {
            if (lastIndex() < index) {
                throw new LostEntriesError("commit " + index + " beyond the last entry " + lastIndex()
                        + ": the log is corrupt, or an older copy has replaced it");
            }
            committed = index;
        }
    }

    // ------------------------------------------------------------ work for the driver

    boolean hasWork() {
        return unstable.hasNew() || hasCommitted();
    }

    boolean hasPendingSnapshot() {
        return !unstable.snapshot().isEmpty();
    }

    Ready.LogWork takeWork() {
        var snapshot = unstable.takeSnapshot();
        return new Ready.LogWork(
                snapshot.isEmpty() ? Optional.empty() : Optional.of(snapshot), unstable.takeEntries(), takeCommitted());
    }

    /**
     * Returns the last index that may be applied. It must be durable on this member too; otherwise the state machine
     * could be ahead of its log after a restart.
     */
    private long appliable() {
        return Math.min(committed, stableIndex());
    }

    private boolean hasCommitted() {
        return !applyingPaused && !hasPendingSnapshot() && applying < appliable() && storage.fetch(applying + 1);
    }

    private List<Entry> takeCommitted() {
        if (!hasCommitted()) {
            return List.of();
        }
        long end = appliable() + 1;
        var taken = storage.entries(applying + 1, end, maxApplyBytes - applyingBytes);
        long bytes = bytesOf(taken);
        applying = taken.get(taken.size() - 1).index();
        applyingBytes += bytes;
        // If the limit is reached, wait until these entries are applied.
        applyingPaused = maxApplyBytes <= applyingBytes || applying + 1 < end;
        batches.add(new Batch(applying, bytes, payloadOf(taken)));
        return taken;
    }

    /** Returns whether committed entries wait until earlier ones are applied. */
    boolean isApplyingPaused() {
        return applyingPaused;
    }

    /** Records the applied index; returns the payload size of the newly applied entries. */
    long appliedTo(long index) {
        assert index <= Math.max(applying, committed) : index;
        applied = Math.max(applied, index);
        applying = Math.max(applying, index);
        long payload = 0;
        for (var batch = batches.peek(); batch != null && batch.lastIndex() <= applied; batch = batches.peek()) {
            batches.remove();
            applyingBytes -= batch.bytes();
            payload += batch.payloadBytes();
        }
        applyingPaused = maxApplyBytes <= applyingBytes;
        return payload;
    }

    void stableTo(long index, long term) {
        unstable.stableTo(index, term);
        assert hasPendingSnapshot() || stableIndex() <= storage.lastIndex()
                : "acknowledged to " + stableIndex() + ", stored to " + storage.lastIndex();
    }

    void stableSnapshotTo(long index) {
        assert storage.snapshot().index() >= index : "snapshot " + index + " acknowledged, not stored";
        unstable.stableSnapshotTo(index);
        // The state machine reaches this index by the snapshot.
        applying = Math.max(applying, index);
    }

    /** Returns the payload size, which is limited for proposals. An empty entry counts as 0. */
    static long payloadOf(List<Entry> entries) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += entries.get(i).data().length();
        }
        return bytes;
    }

    private static long bytesOf(List<Entry> entries) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += RaftCodec.entrySize(entries.get(i));
        }
        return bytes;
    }
}
