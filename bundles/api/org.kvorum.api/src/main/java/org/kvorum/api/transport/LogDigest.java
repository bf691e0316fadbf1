// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import java.nio.ByteBuffer;
import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.raft.Entry;
import org.kvorum.raft.RaftLog;

/**
 * Fingerprints of the last entries of a Raft log. They show whether two logs belong to the same history, which terms
 * and indexes do not: after a rollback of a majority, different entries can have the same term and index. Immutable.
 *
 * @param commit the commit index, at most the last index
 * @param firstIndex the index of the first fingerprint
 * @param fingerprints for each entry, four bytes of its term and a checksum, which is 0 if only the term is known
 */
public record LogDigest(long clusterId, long memberId, long commit, long firstIndex, Bytes fingerprints) {
    /** The digest of an etcd member, and of one without a readable WAL. */
    public static final LogDigest NONE = new LogDigest(0, 0, 0, 1, Bytes.EMPTY);

    /** The most entries in a digest. */
    public static final int ENTRIES_MAX = RaftLog.CHECKSUMS_MAX;

    /**
     * Computes a digest.
     *
     * @param log consecutive entries, at least one; the first may be without its data
     */
    public static LogDigest of(long clusterId, long memberId, long commit, List<Entry> log) {
        return of(
                clusterId,
                memberId,
                commit,
                log.get(0).index(),
                log.stream().map(LogDigest::fingerprint).toList());
    }

    /** Returns the digest of a log with these fingerprints, from an index on. */
    public static LogDigest of(long clusterId, long memberId, long commit, long firstIndex, List<Long> log) {
        int skipped = Math.max(0, log.size() - ENTRIES_MAX);
        var out = ByteBuffer.allocate((log.size() - skipped) * Long.BYTES);
        log.subList(skipped, log.size()).forEach(out::putLong);
        long last = firstIndex + log.size() - 1;
        return new LogDigest(
                clusterId, memberId, Math.min(commit, last), firstIndex + skipped, Bytes.wrap(out.array()));
    }

    /** Returns the fingerprint of an entry. */
    public static long fingerprint(Entry entry) {
        return fingerprint(entry.term(), entry.checksum());
    }

    /** Returns the fingerprint of an entry with this {@link Entry#checksum}, which is 0 if it is unknown. */
    public static long fingerprint(long term, int checksum) {
        return (term << Integer.SIZE) | Integer.toUnsignedLong(checksum);
    }

    /** Returns the last index of the log. */
    public long lastIndex() {
        return firstIndex + fingerprints.length() / Long.BYTES - 1;
    }

    /** Returns whether the other log is more up-to-date, as Raft defines it for elections. */
    public boolean isBehind(LogDigest other) {
        return lastTerm() == other.lastTerm() ? lastIndex() < other.lastIndex() : lastTerm() < other.lastTerm();
    }

    /** Returns the first index at which the entries are known to differ; {@link Long#MAX_VALUE} if there is none. */
    public long firstDifference(LogDigest other) {
        for (long index = Math.max(firstIndex, other.firstIndex);
                index <= Math.min(lastIndex(), other.lastIndex());
                index++) {
            long mine = at(index);
            long theirs = other.at(index);
            if (((int) mine == 0 || (int) theirs == 0) ? (mine ^ theirs) >>> Integer.SIZE != 0 : mine != theirs) {
                return index;
            }
        }
        return termDecreasesTo(other) || other.termDecreasesTo(this) ? Math.min(commit, other.commit) : Long.MAX_VALUE;
    }

    /**
     * Returns whether a log begins after the commit index of this one, with a committed entry of a lower term. Terms
     * never decrease along one log, so it had another entry at that index.
     */
    private boolean termDecreasesTo(LogDigest later) {
        long term = later.committedTerm(later.firstIndex);
        return commit < later.firstIndex && 0 < term && term < committedTerm(commit);
    }

    /** Returns 0 if the term is unknown, as in a database of etcd 3.4, or if the entry is not committed. */
    private long committedTerm(long index) {
        return firstIndex <= index && index <= Math.min(commit, lastIndex()) ? term(index) : 0;
    }

    /** Returns whether the entries that the logs still have show two histories with one cluster ID. */
    public boolean hasDivergedFrom(LogDigest other) {
        long index = firstDifference(other);
        return clusterId == other.clusterId
                && index != Long.MAX_VALUE
                && (index <= Math.min(commit, other.commit) || (at(index) ^ other.at(index)) >>> Integer.SIZE == 0);
    }

    private long lastTerm() {
        return lastIndex() < firstIndex ? 0 : term(lastIndex());
    }

    private long term(long index) {
        return at(index) >>> Integer.SIZE;
    }

    private long at(long index) {
        return fingerprints.longAt((int) (index - firstIndex) * Long.BYTES);
    }

    /** Returns the protobuf message that has the components as its fields 1 to 5. */
    public Bytes encode() {
        return new WireWriter(fingerprints.length() + 64)
                .varint(1, clusterId)
                .varint(2, memberId)
                .varint(3, commit)
                .varint(4, firstIndex)
                .bytes(5, fingerprints)
                .toBytes();
    }

    /**
     * Reads that message.
     *
     * @throws org.kvorum.bytes.wire.WireFormatException if it is malformed
     */
    public static LogDigest decode(Bytes in) {
        return new LogDigest(
                WireReader.findNumber(1, in),
                WireReader.findNumber(2, in),
                WireReader.findNumber(3, in),
                WireReader.findNumber(4, in),
                WireReader.findBytes(5, in));
    }
}
