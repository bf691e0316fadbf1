// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.raft.Entry;
import org.kvorum.raft.RaftStatus;
import org.osgi.annotation.versioning.ProviderType;

/**
 * What a member reports to people who inspect it. It changes nothing.
 *
 * <p>The rules of {@link Member} for threads, failures and the admission apply.
 */
@ProviderType
public interface MemberDiagnostics {
    /**
     * Returns the state of all members that answer within a second, this one included. Members of etcd do not answer.
     */
    CompletableFuture<List<MemberStatus>> statuses();

    /** Returns the counts of requests by user and by prefix. Not every client may see these names. */
    List<Usage> usage();

    /** Returns the state of this member's Raft node; on the leader it includes the progress of every other member. */
    CompletableFuture<RaftStatus> raft();

    /**
     * Returns entries of this member's log that are still in memory.
     *
     * @param fromIndex the first index; if it is no longer in the log, the result starts with the first entry that is
     * @param countMax the maximum number of entries
     */
    CompletableFuture<List<Entry>> raftLog(long fromIndex, int countMax, Caller caller);
}
