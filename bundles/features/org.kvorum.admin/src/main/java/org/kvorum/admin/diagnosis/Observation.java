// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.util.List;
import java.util.Optional;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.KvorumBuild;
import org.kvorum.api.member.MemberFault;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;

/**
 * The responses of one endpoint about the member behind it.
 *
 * @param endpoint the queried endpoint
 * @param status its status. If that comes from its metrics, it has no cluster id, term or alarms
 * @param version the version of etcd that it reports
 * @param build {@linkplain #buildOf which server it runs}; empty if that is unknown
 * @param members its member list; empty if that is unknown. If it comes from its metrics, it has only ids
 * @param fault why it cannot be relied on
 * @param refusal why the status request failed; empty if it succeeded
 * @param clock its clock
 * @param measurements its metrics
 * @param inspection the further facts of a Kvorum member
 */
public record Observation(
        String endpoint,
        MemberStatus status,
        String version,
        String build,
        List<MemberInfo> members,
        Optional<MemberFault> fault,
        String refusal,
        Optional<ClockOffset> clock,
        Optional<Measurements> measurements,
        Optional<Inspection> inspection) {
    /** The leader in the status of a member that has one, but has not reported which. */
    public static final long UNNAMED_LEADER = -1;

    /** Copies the list. */
    public Observation {
        members = List.copyOf(members);
    }

    /**
     * Returns {@code Kvorum} with the version and the commit, or {@code etcd} for a member that is known to have none.
     */
    public static String buildOf(Optional<KvorumBuild> build) {
        return build.map(known -> "Kvorum " + known.text()).orElse("etcd");
    }

    /** Returns the id of the member. */
    public long id() {
        return status.memberId();
    }

    /** Returns whether the member knows a leader. */
    public boolean hasLeader() {
        return status.leader() != 0;
    }

    /** Returns whether the member considers itself the leader. */
    public boolean leads() {
        return status.leader() == id();
    }

    /** Returns whether the member is known to have a connection to another one. */
    boolean reaches(long other) {
        return measurements.map(known -> known.connected().contains(other)).orElse(status.leader() == other);
    }
}
