// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.wal.Wal;
import org.kvorum.raft.Entry;
import org.kvorum.raft.RaftLog;
import org.kvorum.server.state.StateFiles;

/**
 * The opened log and store, and the state that was read from them.
 *
 * @param memberId this member
 * @param clusterId its cluster
 * @param lock the file lock that keeps other processes out of the data directory
 * @param wal the log on disk
 * @param log the log in memory
 * @param backend the data
 * @param files the files of the state
 * @param hints the files that make the next start faster
 * @param membership the members
 * @param remotes the members of an existing cluster that this member joins; otherwise empty
 * @param snapshotIndex the index of the last snapshot
 * @param ofEtcd whether an etcd has bootstrapped the data directory
 * @param migrating whether this is also the first start of Kvorum on it
 * @param versionInLog the highest cluster version that an applied entry after that snapshot has set, if it is above the
 *     current one; otherwise empty
 * @param accept makes the changes that the start needs. Run it after the last check that may reject the start, and
 *     before the member participates
 */
public record MemberData(
        long memberId,
        long clusterId,
        AutoCloseable lock,
        Wal wal,
        RaftLog log,
        Backend backend,
        StateFiles files,
        Hints hints,
        Membership membership,
        List<MemberInfo> remotes,
        long snapshotIndex,
        boolean ofEtcd,
        boolean migrating,
        String versionInLog,
        Runnable accept) {
    /** Returns whether the log has no entry of a leader: a bootstrap and a restore write the first term. */
    public boolean hasNewLog() {
        return log.term(log.durableIndex()) <= 1;
    }

    /**
     * Passes the entries of the log up to an index to the consumer, including the evicted ones. Blocks; call it after
     * {@link #accept}, and before Raft runs.
     */
    public void forEachEntry(long upTo, Consumer<Entry> consumer) {
        try {
            for (long next = log.firstIndex(); next <= upTo; ) {
                var piece = next < log.firstInMemory() ? wal.read(next) : log.entries(next, upTo + 1, Long.MAX_VALUE);
                piece.stream().limit(upTo + 1 - next).forEach(consumer);
                next = piece.getLast().index() + 1;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
