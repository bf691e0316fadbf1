// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.util.List;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.member.Replacement;
import org.kvorum.api.repair.Recovered;

/** The next thing that an idle member does. */
sealed interface Step {
    /** Nothing, for this reason. */
    record Wait(State state, String reason) implements Step {}

    /** Ends the start, because no repair will ever be possible. */
    record Refuse(String reason) implements Step {}

    /** Tells the other initial members that it is about to bootstrap the cluster with this ID. */
    record Convince(long term, long clusterId) implements Step {}

    /** Finds out whether the target has a backup. */
    record FindBackup() implements Step {}

    /** Restores the backup, and starts as the only member, with vacancies for the other founders. */
    record Restore(InitialCluster founders) implements Step {}

    /** Tells the others that it wants the turn. */
    record Claim() implements Step {}

    /** Takes the turn, and compares the hashes of the healthy members. */
    record Compare(Majority majority) implements Step {}

    /** A step that changes files or members. */
    sealed interface Change extends Step {}

    /** Requests the database of another member. */
    record Fetch(MemberInfo source) implements Change {}

    /** Replaces its store by the database that has arrived. */
    record Install() implements Change {}

    /** Quarantines its store, so that the start builds a new one from the log. */
    record Replay() implements Change {}

    /** Quarantines all its data, and proposes to remove its old id. */
    record Leave(Majority majority, MemberInfo old, Replacement mark) implements Change {}

    /** Quarantines all its data, and proposes to add a learner at these URLs. */
    record Add(Majority majority, List<String> urls, Replacement mark) implements Change {}

    /** Quarantines all its data, and proposes to record that it has started under an id. */
    record Announce(Majority majority, long id) implements Change {}

    /** Ends the recovery. */
    record Start(Recovered how) implements Step {}

    /**
     * The other voters that are healthy.
     *
     * @param quorum how many voters are a majority of all
     * @param revision one that all of them have; 0 if that is unknown
     */
    record Majority(long clusterId, List<MemberInfo> healthy, int quorum, long revision) {}
}
