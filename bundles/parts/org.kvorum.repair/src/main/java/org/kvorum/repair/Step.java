// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.util.List;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.repair.Recovered;

/** The next thing that an idle member does. */
sealed interface Step {
    /** Nothing, for this reason. */
    record Wait(State state, String reason) implements Step {}

    /** Ends the start, because no repair will ever be possible. */
    record Refuse(String reason) implements Step {}

    /** Tells the other founders that it is about to found the cluster. */
    record Convince(long term) implements Step {}

    /** Finds out whether the target has a backup. */
    record FindBackup() implements Step {}

    /** Restores the backup, and starts as the only member, with vacancies for the other founders. */
    record Restore(InitialCluster founders) implements Step {}

    /** Tells the others that it wants the turn. */
    record Claim() implements Step {}

    /** Takes the turn, and compares the hashes of the healthy members. */
    record Compare(Majority majority) implements Step {}

    /** Replaces its store by the database of another member. */
    record Fetch(MemberInfo source) implements Step {}

    /** Sets its store aside, so that the start builds a new one from the log. */
    record Replay() implements Step {}

    /** Sets all its data aside, and proposes to remove its old id. */
    record Leave(Majority majority, MemberInfo old) implements Step {}

    /** Sets all its data aside, and proposes to add a learner at its address. */
    record Add(Majority majority, MemberInfo learner) implements Step {}

    /** Sets all its data aside, and proposes to record that it has started under an id. */
    record Announce(Majority majority, long id) implements Step {}

    /** Starts. */
    record Start(Recovered how) implements Step {}

    /**
     * The other voters that are healthy.
     *
     * @param quorum how many voters are a majority of all
     * @param revision one that all of them have; 0 if that is unknown
     */
    record Majority(long clusterId, List<MemberInfo> healthy, int quorum, long revision) {}
}
