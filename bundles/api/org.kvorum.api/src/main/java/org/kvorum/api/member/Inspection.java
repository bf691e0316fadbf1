// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;

/**
 * The diagnostic data that a Kvorum member reports in addition to its own status: the response of
 * {@link ApiMethod#INSPECT}. The member needs no quorum for it.
 *
 * @param time its clock, in whole milliseconds
 * @param joined whether it has {@linkplain KvorumMember#joined joined} its cluster, and so serves other methods too
 * @param fault its {@linkplain KvorumMember#fault fault}
 * @param lastIndex the last index of its log; 0 while it has a fault
 * @param members the members as applied there
 * @param repairs what it knows about repairs
 * @param space its free space; without prefixes unless the caller may see all keys
 * @param backup what it knows about the backup; times are in whole milliseconds
 */
public record Inspection(
        Instant time,
        boolean joined,
        Optional<MemberFault> fault,
        long lastIndex,
        List<MemberInfo> members,
        Repairs repairs,
        SpaceStatus space,
        BackupStatus backup) {
    /** Copies the list. */
    public Inspection {
        members = List.copyOf(members);
    }

    /**
     * The repairs, as a member knows them.
     *
     * @param enabled whether it has {@code --auto-repair}
     * @param learnersMax its {@code --max-learners}
     * @param reports what the members have last reported about themselves, sorted by id
     * @param pendingReplacements the members that have left to be replaced, and have no replacement yet
     * @param history its own last actions, oldest first; times are in whole milliseconds
     * @param quarantined its directories with quarantined data that may have writes which the cluster lacks
     */
    public record Repairs(
            boolean enabled,
            long learnersMax,
            List<Report> reports,
            List<MemberInfo> pendingReplacements,
            List<RepairEvent> history,
            List<String> quarantined) {
        /** Copies the lists. */
        public Repairs {
            reports = List.copyOf(reports);
            pendingReplacements = List.copyOf(pendingReplacements);
            history = List.copyOf(history);
            quarantined = List.copyOf(quarantined);
        }
    }

    /**
     * The part of a {@link RepairReport} that is for humans.
     *
     * @param memberId the id in the member list
     * @param state the state of that member
     * @param detail what is wrong, or what it waits for
     * @param inRaft whether it takes part in Raft, as a member with an intact WAL does during the repair of its store
     */
    public record Report(long memberId, RepairReport.State state, String detail, boolean inRaft) {}

    /** Returns the same facts for a client that may not see all keys: prefixes are parts of keys. */
    public Inspection withoutPrefixes() {
        var unnamed = new SpaceStatus(space.forecasts(), List.of());
        return new Inspection(time, joined, fault, lastIndex, members, repairs, unnamed, backup);
    }

    /** Returns the response in the wire format of protobuf. */
    public Bytes encode() {
        return InspectionCodec.encode(this);
    }

    /**
     * Reads a response. Leaves out fields, states and limits that only a later version knows.
     *
     * @throws org.kvorum.bytes.WireFormatException if it is malformed
     */
    public static Inspection decode(Bytes response) {
        return InspectionCodec.decode(response);
    }
}
