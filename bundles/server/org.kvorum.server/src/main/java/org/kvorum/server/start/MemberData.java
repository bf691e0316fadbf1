// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.util.List;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.wal.Wal;
import org.kvorum.raft.MemoryLog;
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
        MemoryLog log,
        Backend backend,
        StateFiles files,
        Hints hints,
        Membership membership,
        List<MemberInfo> remotes,
        long snapshotIndex,
        boolean ofEtcd,
        String versionInLog,
        Runnable accept) {}
