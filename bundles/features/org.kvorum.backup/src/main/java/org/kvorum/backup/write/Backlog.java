// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.Position;
import org.kvorum.backup.format.BackupEntry;
import org.kvorum.command.Envelope;
import org.kvorum.concurrent.Ticker;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;

/**
 * The latest applied entries, without a gap. They are copied into blocks, so that the garbage collector has few objects
 * to keep. Above its limit, the oldest blocks are dropped. Thread-safe; the lock is held only for a few steps.
 */
final class Backlog {
    private static final int BLOCK_BYTES = 64 * 1024;
    private static final long ARRIVAL_NANOS = 5_000_000;
    private static final int ARRIVALS_MAX = 10_000;

    /** The time at which an entry is applied counts as that of its write, if it is known to be at most this late. */
    private static final long TIMELY_NANOS = Duration.ofSeconds(1).toNanos();

    private record Block(long firstIndex, ByteBuffer buffer) {}

    /** The entries from this index to the next arrival have come at about that time. */
    private record Arrival(long index, long nanos) {}

    private final SteadyClock clock;
    private final Ticker ticker;
    private final LongSupplier bytesMax;
    private final List<Block> blocks = new ArrayList<>();
    private final List<Arrival> arrivals = new ArrayList<>();
    private long bytes;
    private long nextIndex;
    private long lastMillis;
    private long lastEarliestMillis;
    private long savedIndex;

    /** All entries that were committed before this time have been added; until that is known, the start. */
    private long currentNanos;

    private boolean wasCurrent;

    /** The last entry that is not empty. */
    private @Nullable BackupEntry tip;

    Backlog(SteadyClock clock, Ticker ticker, LongSupplier bytesMax) {
        this.clock = clock;
        this.ticker = ticker;
        this.bytesMax = bytesMax;
        this.currentNanos = ticker.nanos();
    }

    synchronized void add(Entry entry, long revision) {
        if (entry.index() != nextIndex) {
            blocks.clear();
            bytes = 0;
            tip = null;
        }
        nextIndex = entry.index() + 1;
        var record = timed(entry, revision);
        record.writeTo(room(entry.index(), record.sizeBytes()));
        if (!entry.data().isEmpty()) {
            tip = record;
            long now = ticker.nanos();
            int count = arrivals.size();
            if (count == 0 || (count < ARRIVALS_MAX && ARRIVAL_NANOS <= now - arrivals.get(count - 1).nanos)) {
                arrivals.add(new Arrival(entry.index(), now));
            }
        } else if (tip != null && tip.revision() == 0) {
            // An empty entry changes nothing, so its revision is also that of the entry before it.
            tip = new BackupEntry(tip.entry(), revision, tip.millis(), tip.earliestMillis());
        }
    }

    /**
     * Gives an entry the latest time at which it or an earlier one was proposed. That is before its response, and not
     * before its request. An entry from a member without a backup, such as an etcd, has no time: it gets the present
     * one, or the interval since this member was last known to be current.
     */
    private BackupEntry timed(Entry entry, long revision) {
        long now = clock.millis();
        if (entry.type() == EntryType.NORMAL && !entry.data().isEmpty()) {
            long proposed = Envelope.proposedMillis(entry.data());
            // During a step of the wall clock, the entries that this member proposes have a wrong time too.
            if (proposed <= 0 || clock.isHolding()) {
                lastMillis = now;
                long late = unconfirmedNanos();
                long earliest = late <= TIMELY_NANOS ? now : now - late / 1_000_000;
                lastEarliestMillis = wasCurrent ? earliest : 0;
            } else {
                // A clock that is ahead, here or elsewhere, must not spoil later times.
                lastMillis = Math.min(now, Math.max(lastMillis, proposed));
                lastEarliestMillis = Math.min(now, Math.max(lastEarliestMillis, proposed));
            }
        }
        return new BackupEntry(entry, revision, lastMillis == 0 ? now : lastMillis, lastEarliestMillis);
    }

    /** Records that all entries that the cluster had committed at a time have been added. */
    synchronized void confirm(long nanos) {
        currentNanos = nanos;
        wasCurrent = true;
    }

    /** Returns for how long the cluster may have committed entries that were not added. */
    synchronized long unconfirmedNanos() {
        return ticker.nanos() - currentNanos;
    }

    private ByteBuffer room(long index, int size) {
        if (blocks.isEmpty() || blocks.getLast().buffer.remaining() < size) {
            var block = new Block(index, ByteBuffer.allocate(Math.max(size, BLOCK_BYTES)));
            blocks.add(block);
            bytes += block.buffer.capacity();
            for (long limit = bytesMax.getAsLong(); limit < bytes && blocks.size() > 1; ) {
                bytes -= blocks.remove(0).buffer.capacity();
            }
        }
        return blocks.getLast().buffer;
    }

    /** Returns the position after the last entry that is not empty; empty if the member has left out entries since. */
    synchronized Optional<Position> tip(long appliedIndex) {
        return Optional.ofNullable(tip).filter(_ -> appliedIndex < nextIndex).map(BackupEntry::position);
    }

    /** Returns the index of the last entry that is not empty; 0 if there is none. */
    synchronized long tipIndex() {
        return tip == null ? 0 : tip.entry().index();
    }

    /** Returns the index of the oldest entry. */
    synchronized long firstIndex() {
        return blocks.isEmpty() ? Long.MAX_VALUE : blocks.get(0).firstIndex;
    }

    /**
     * Returns the entries from an index on: at least one, and otherwise about as many bytes as given. Empty if the
     * first one is not here.
     */
    List<BackupEntry> from(long index, long bytesWanted) {
        var records = new ArrayList<BackupEntry>();
        long size = 0;
        for (var block : blocksFrom(index)) {
            for (long at = block.firstIndex; block.buffer.hasRemaining(); at++) {
                var record = BackupEntry.read(block.buffer, at);
                if (index <= at) {
                    records.add(record);
                    size += record.sizeBytes();
                    if (bytesWanted <= size && !record.entry().data().isEmpty()) {
                        return records;
                    }
                }
            }
        }
        return records;
    }

    /** Returns views of the written parts of the blocks. Those parts never change. */
    private synchronized List<Block> blocksFrom(long index) {
        int first = blocks.size() - 1;
        while (first >= 0 && index < blocks.get(first).firstIndex) {
            first--;
        }
        return first < 0
                ? List.of()
                : blocks.subList(first, blocks.size()).stream()
                        .map(block -> new Block(
                                block.firstIndex, block.buffer.duplicate().flip()))
                        .toList();
    }

    /** Records that the target has the log up to an index. */
    synchronized void saved(long index) {
        savedIndex = index;
        if (!hasUnsaved()) {
            arrivals.clear();
        }
        int passed = 0;
        while (passed + 1 < arrivals.size() && arrivals.get(passed + 1).index <= index + 1) {
            passed++;
        }
        arrivals.subList(0, passed).clear();
    }

    synchronized boolean hasUnsaved() {
        return savedIndex < tipIndex();
    }

    /** Returns how long the oldest entry that is not saved has waited. */
    synchronized long lagNanos() {
        return hasUnsaved() && !arrivals.isEmpty() ? ticker.nanos() - arrivals.get(0).nanos : 0;
    }

    /** Frees the blocks that have only entries before an index. */
    synchronized void dropBefore(long index) {
        while (blocks.size() > 1 && blocks.get(1).firstIndex <= index) {
            bytes -= blocks.remove(0).buffer.capacity();
        }
    }

    synchronized long bytes() {
        return bytes;
    }
}
