// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Hands out entries to the state machine, in order and once, and limits the size of those that are not applied yet. An
 * entry is due when it is committed and durable, so that the state machine is never ahead of the log after a crash.
 */
final class ApplyWindow {
    /** The entries of one Ready. Their bytes become free together, when the last one is applied. */
    private record Batch(long lastIndex, long bytes, long payloadBytes) {}

    private final RaftLog log;
    private final ArrayDeque<Batch> batches = new ArrayDeque<>();
    private long freeBytes;
    private long applied;

    /**
     * Whether the last batch left due entries behind. Another one would exceed the limit: it has at least one entry.
     */
    private boolean cutShort;

    ApplyWindow(RaftLog log, long applied, long maxBytes) {
        this.log = log;
        this.applied = applied;
        this.freeBytes = Math.max(1, maxBytes);
    }

    long applied() {
        return applied;
    }

    /** Returns whether the window is closed until {@link #release} is called. */
    boolean awaitsApplied() {
        return cutShort || freeBytes <= 0;
    }

    /** Returns whether {@link #take} has entries. If eviction alone prevents it, the next one becomes wanted. */
    boolean hasEntries() {
        return !awaitsApplied() && !log.isSnapshotPending() && next() <= lastDue() && log.fetch(next());
    }

    /** Returns the next batch, which may be empty. */
    List<Entry> take() {
        if (!hasEntries()) {
            return List.of();
        }
        var entries = log.entries(next(), lastDue() + 1, freeBytes);
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += RaftCodec.entrySize(entries.get(i));
        }
        batches.add(new Batch(next() + entries.size() - 1, bytes, Entry.payloadBytes(entries)));
        freeBytes -= bytes;
        cutShort = next() <= lastDue();
        return entries;
    }

    /** Records that the state machine has reached the index; returns the payload size of the batches that this ends. */
    long release(long index) {
        if (log.committed() < index) {
            throw new AssertionError("applied " + index + " beyond the commit index " + log.committed());
        }
        applied = Math.max(applied, index);
        cutShort = false;
        long payloadBytes = 0;
        while (!batches.isEmpty() && batches.getFirst().lastIndex() <= applied) {
            var batch = batches.remove();
            freeBytes += batch.bytes();
            payloadBytes += batch.payloadBytes();
        }
        return payloadBytes;
    }

    /** Returns the first index that is not handed out, applied, or replaced by a snapshot. */
    private long next() {
        long done = batches.isEmpty() ? applied : batches.getLast().lastIndex();
        return Math.max(done + 1, log.firstIndex());
    }

    private long lastDue() {
        return Math.min(log.committed(), log.durableIndex());
    }
}
