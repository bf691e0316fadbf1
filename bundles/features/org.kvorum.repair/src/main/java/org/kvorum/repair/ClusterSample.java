// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairStatus;

/**
 * The cluster at one point in time, as a running member knows it.
 *
 * @param nanos the monotonic time
 * @param status its own state
 * @param members the member list, as it has applied it
 * @param reports the fresh reports by the id in that list, its own included; see {@link RepairStatus#reports}
 * @param connected itself, and the members to which its connection works
 * @param working those of them that {@linkplain ClusterHealth#works work}
 */
record ClusterSample(
        long nanos,
        MemberStatus status,
        List<MemberInfo> members,
        Map<Long, RepairReport> reports,
        Set<Long> connected,
        Set<Long> working) {
    long ownId() {
        return status.memberId();
    }

    boolean isLeader() {
        return status.leader() == ownId();
    }

    List<MemberInfo> voters() {
        return members.stream().filter(member -> !member.learner()).toList();
    }

    /** Returns the number of voters that are a quorum. */
    int quorum() {
        return MemberInfo.quorum(voters().size());
    }

    /** Returns whether a member works, and is not being repaired. */
    boolean isHealthy(long id) {
        return working.contains(id) && isIntact(id);
    }

    /** Returns whether a member is connected and reports no fault. It may lag, or have an alarm. */
    boolean isIntact(long id) {
        var report = reports.get(id);
        return connected.contains(id) && (report == null || report.state() == RepairReport.State.HEALTHY);
    }

    /** Returns whether the process at the address of a member reports that it cannot run on its data. */
    boolean isRecovering(long id) {
        var report = reports.get(id);
        return report != null && report.memberId() == 0;
    }

    /** Returns whether the voters that pass a test are a quorum without this member. */
    boolean othersHaveQuorum(LongPredicate counts) {
        return quorum()
                <= voters().stream()
                        .filter(voter -> voter.id() != ownId() && counts.test(voter.id()))
                        .count();
    }
}
