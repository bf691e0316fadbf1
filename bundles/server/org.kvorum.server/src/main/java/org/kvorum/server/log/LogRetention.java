// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Entry;
import org.kvorum.raft.PeerStatus;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftLog;
import org.kvorum.raft.Snapshot;

/**
 * Decides how far the log is compacted. Raft loop.
 *
 * <p>After a snapshot, the log should be compacted up to a target index, {@code dueIndex}. A slow follower, or a member
 * that is receiving a snapshot, may still need entries up to that index. To <em>spare</em> such a member means to keep
 * these entries, so that it needs no further snapshot. The rest of the compaction follows when it has caught up.
 *
 * <p>An <em>evicted</em> entry is still part of the log, but only on disk: see {@link RaftLog}.
 */
final class LogRetention {
    /** The most bytes of evicted entries that the WAL keeps for slow followers and receivers of snapshots. */
    private static final long SPARED_BYTES_MAX = 4L << 30;

    /** The most bytes of entries that {@link #entries} returns. */
    private static final long SHOWN_BYTES_MAX = 8L << 20;

    /** The most applied entries that the only member of a cluster keeps in memory. */
    private static final int LONE_ENTRIES_MAX = 1000;

    private final Raft raft;
    private final RaftLog log;

    /** The target of the compaction: the log would be compacted up to this index if no follower were behind. */
    private long dueIndex;

    /** Returns the index after which the receivers of snapshots need entries; {@link Long#MAX_VALUE} without any. */
    private LongSupplier neededAfter = () -> Long.MAX_VALUE;

    LogRetention(Raft raft, RaftLog log) {
        this.raft = raft;
        this.log = log;
    }

    /** Returns the entries that are still in memory, from an index on. */
    List<Entry> entries(long fromIndex, int countMax) {
        long from = Math.max(fromIndex, log.firstInMemory());
        long end = Math.min(log.durableIndex(), from + countMax - 1) + 1;
        return log.entries(from, end, SHOWN_BYTES_MAX);
    }

    /** Returns the last entries on disk, to compare histories with a peer. Evicted ones are only fingerprints. */
    ConsensusLoop.Tail tail(int countMax) {
        long before = Math.max(log.firstIndex() - 1, log.writtenIndex() - countMax);
        long whole = Math.max(before + 1, log.firstInMemory());
        var fingerprints = new ArrayList<Long>();
        for (long index = before; index < whole; index++) {
            fingerprints.add(LogDigest.fingerprint(log.term(index), log.evictedChecksum(index)));
        }
        var entries = log.entries(whole, log.writtenIndex() + 1, Long.MAX_VALUE);
        // A pending snapshot has replaced the log before its commit index is saved.
        long commit = log.isSnapshotPending() ? before : log.savedHardState().commit();
        return new ConsensusLoop.Tail(before, fingerprints, entries, commit);
    }

    /**
     * Removes applied entries from the log in memory if no other member can need them. Otherwise, they are the largest
     * part of what survives a garbage collection. They stay on disk until the next snapshot. A member that is added
     * later receives the database instead.
     */
    void dropIfAlone(long index) {
        if (LONE_ENTRIES_MAX <= index - log.firstIndex() && raft.isSoleMember()) {
            recordSnapshot(index, raft.status().confState(), Bytes.EMPTY);
            log.compact(index);
        }
    }

    /** Records a snapshot, and removes entries up to the compact index, except those that slow followers need. */
    void snapshotTaken(Snapshot snapshot, long compactIndex, LongSupplier neededAfter, LongPredicate connected) {
        this.neededAfter = neededAfter;
        recordSnapshot(snapshot.index(), snapshot.confState(), snapshot.data());
        long covered = log.snapshot().index();
        dueIndex = Math.min(compactIndex, covered);
        long unneeded = Math.min(dueIndex, neededAfter.getAsLong());
        log.compact(sparingFollowers(canSpare(unneeded) ? unneeded : covered, connected));
    }

    /**
     * Compacts up to the target once the followers have caught up, if the log has evicted entries. Otherwise these
     * would fill the disk until the next snapshot, which never comes in a cluster without writes.
     */
    void tick() {
        if (log.firstIndex() <= dueIndex
                && log.firstIndex() < log.firstInMemory()
                && dueIndex <= neededAfter.getAsLong()
                && raft.status().peers().values().stream().noneMatch(this::needsDueEntries)) {
            log.compact(dueIndex);
        }
    }

    /** Returns whether the peer lacks entries up to the target, and can still get them from the log. */
    private boolean needsDueEntries(PeerStatus peer) {
        // Test the next index: after a snapshot transfer, the match is still below the start of the log.
        return peer.match() < dueIndex && log.firstIndex() <= peer.next();
    }

    /** Returns whether the evicted entries after the index are small enough to keep them for a follower. */
    private boolean canSpare(long after) {
        return log.evictedBytesAfter(after) <= SPARED_BYTES_MAX;
    }

    /** Records a snapshot in the log in memory, unless that has a later one already. */
    private void recordSnapshot(long index, ConfState members, Bytes data) {
        if (log.snapshot().index() < index) {
            log.createSnapshot(index, members, data);
        }
    }

    /**
     * Lowers the compact index, within a limit, to keep entries that a follower is receiving but has not acknowledged.
     * Without them, a follower that is only slightly behind would need a snapshot, which costs all members much more.
     * As in etcd, nothing more is kept for a follower that is down.
     */
    private long sparingFollowers(long compactIndex, LongPredicate connected) {
        long spared = compactIndex;
        var status = raft.status();
        for (var member : status.peers().entrySet()) {
            var peer = member.getValue();
            boolean up = member.getKey() == status.id() || connected.test(member.getKey());
            // A follower that was silent since the last quorum check may still be receiving entries.
            boolean takes = peer.mode() == PeerStatus.Mode.REPLICATE || peer.recentlyActive();
            if (up && takes && peer.match() != 0 && canSpare(peer.match())) {
                spared = Math.min(spared, peer.match());
            }
        }
        return spared;
    }
}
