// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import org.kvorum.command.AlarmRequest;

/**
 * A snapshot of a member's state.
 *
 * @param memberId its id
 * @param clusterId the cluster's id
 * @param term the raft term
 * @param leader the leader's id, 0 if none is known
 * @param learner whether it is a learner
 * @param committedIndex the committed index
 * @param appliedIndex the applied index
 * @param revision the published revision
 * @param clusterVersion the cluster version as in {@code 3.7.0}, empty while undecided
 * @param storageVersion the storage version as in {@code 3.7.0}, empty while unknown
 * @param dbSizeBytes allocated bytes as etcd counts them
 * @param dbSizeInUseBytes bytes in use as etcd counts them
 * @param quotaBytes the current quota, negative if disabled
 * @param alarms the active alarms
 * @param leaderPriority its {@code --leader-priority}, or {@link #CANNOT_LEAD}
 */
public record MemberStatus(
        long memberId,
        long clusterId,
        long term,
        long leader,
        boolean learner,
        long committedIndex,
        long appliedIndex,
        long revision,
        String clusterVersion,
        String storageVersion,
        long dbSizeBytes,
        long dbSizeInUseBytes,
        long quotaBytes,
        List<AlarmRequest> alarms,
        long leaderPriority) {

    /** The priority of a member without {@code --leader-priority}, and of an etcd member. */
    public static final long DEFAULT_PRIORITY = 1;

    /** The priority of a member while it is stopping, stalled or corrupt. */
    public static final long CANNOT_LEAD = -1;
}
