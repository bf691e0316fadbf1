// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.member.Replacement;

/** The next thing that a recovering member does. */
sealed interface RecoveryStep {
    /** Nothing, for this reason. */
    record Wait(State state, String reason) implements RecoveryStep {}

    /** Nothing, until an operator approves the request with this token. */
    record RequestApproval(State state, String reason, long token) implements RecoveryStep {}

    /** Aborts the start, because no repair will ever be possible. */
    record Refuse(String reason) implements RecoveryStep {}

    /** Notifies the other initial members that it is about to bootstrap the cluster with this ID. */
    record Convince(long term, long clusterId) implements RecoveryStep {}

    /** Finds out whether the target has a backup. */
    record FindBackup() implements RecoveryStep {}

    /** Restores the backup, and starts as the only member, with pending replacements for the other initial members. */
    record Restore(InitialCluster initialMembers) implements RecoveryStep {}

    /** Announces to its peers that it wants to repair next. */
    record Claim() implements RecoveryStep {}

    /** Begins the repair, and compares the hashes of the healthy members. */
    record Compare(HealthyQuorum healthyQuorum) implements RecoveryStep {}

    /** A step that changes files or members. */
    sealed interface Change extends RecoveryStep {
        /** Returns what it does, for operators. */
        default String task() {
            return switch (this) {
                case Fetch fetch ->
                    "downloading a snapshot from " + fetch.source().label();
                case Leave _ -> "removing the old member ID";
                case Add _ -> "adding a learner";
                case Announce _ -> "joining the cluster";
                case Install _, Replay _, SetFinding _ -> "rebuilding the database";
            };
        }
    }

    /** Replaces the durable finding, or deletes it, and reads the data directory again. */
    record SetFinding(@Nullable Corruption finding) implements Change {
        @Override
        public String task() {
            return "updating the file 'finding'";
        }
    }

    /** Requests the database of another member. */
    record Fetch(MemberInfo source) implements Change {}

    /** Replaces its store by the database that has arrived. */
    record Install() implements Change {}

    /** Quarantines its store, so that the start builds a new one from the log. */
    record Replay() implements Change {}

    /** Quarantines all its data, and proposes to remove its old id. */
    record Leave(HealthyQuorum healthyQuorum, MemberInfo old, Replacement mark) implements Change {}

    /** Quarantines all its data, and proposes to add a learner at these URLs. */
    record Add(HealthyQuorum healthyQuorum, List<String> urls, Replacement mark) implements Change {}

    /** Quarantines all its data, and proposes to record that it has started under an id. */
    record Announce(HealthyQuorum healthyQuorum, long id) implements Change {}

    /** Ends the recovery. */
    record Start(RecoveryOutcome how) implements RecoveryStep {}

    /**
     * The other voters that are healthy.
     *
     * @param quorum how many voters are a quorum of all
     * @param revision one that all of them have; 0 if that is unknown
     */
    record HealthyQuorum(long clusterId, List<MemberInfo> healthy, int quorum, long revision) {}
}
