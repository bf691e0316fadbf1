// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;

/**
 * The status of a Kvorum member: the message {@code InspectResponse} of {@code kvorum.proto}. Clients get it from
 * {@link ApiMethod#INSPECT}, and peers get {@linkplain #forPeers a part of it}. The member needs no quorum for it.
 * Times are encoded in whole milliseconds.
 *
 * @param time its clock
 * @param joined whether it has {@linkplain KvorumMember#joined joined} its cluster, and so serves other methods too
 * @param fault its {@linkplain KvorumMember#fault fault}
 * @param lastIndex the last index of its log; 0 while it has a fault
 * @param lastTerm the term at that index; 0 if it is unknown
 * @param members the members as applied there
 * @param repairs what it knows about repairs; the {@linkplain RepairReport.Cluster#token tokens} are not encoded
 * @param space its free space; without prefixes unless the caller may see all keys
 * @param backup what it knows about the backup
 * @param events its {@linkplain EventLog event log}, oldest first
 * @param learnersMax its {@code --max-learners}
 * @param status the state of Raft and of the store; empty without a usable store. The alarms are not encoded
 * @param report its current report; only for peers, and from a running member only with {@code --auto-repair}
 * @param build its build; empty only in {@link #ETCD}
 * @param health the reports of its {@linkplain MemberDiagnostics#health view of the cluster}; only for clients
 */
public record Inspection(
        Instant time,
        boolean joined,
        Optional<MemberFault> fault,
        long lastIndex,
        long lastTerm,
        List<MemberInfo> members,
        RepairStatus repairs,
        SpaceStatus space,
        BackupStatus backup,
        List<MemberEvent> events,
        long learnersMax,
        Optional<MemberStatus> status,
        Optional<RepairReport> report,
        Optional<KvorumBuild> build,
        List<MemberHealth> health) {
    /** Stands for the response of an etcd member on its peer port, which has no such status. */
    public static final Inspection ETCD = forPeers(Optional.empty(), Optional.empty(), Optional.empty());

    /** Copies the lists. */
    public Inspection {
        members = List.copyOf(members);
        events = List.copyOf(events);
        health = List.copyOf(health);
    }

    /** Returns the part that a member serves on its peer port, which may be open to unauthenticated clients. */
    public static Inspection forPeers(Optional<MemberStatus> status, Optional<RepairReport> report) {
        return forPeers(status, report, Optional.of(KvorumBuild.CURRENT));
    }

    private static Inspection forPeers(
            Optional<MemberStatus> status, Optional<RepairReport> report, Optional<KvorumBuild> build) {
        return new Inspection(
                Instant.EPOCH,
                false,
                Optional.empty(),
                0,
                0,
                List.of(),
                RepairStatus.DISABLED,
                SpaceStatus.UNKNOWN,
                BackupStatus.OFF,
                List.of(),
                0,
                status,
                report,
                build,
                List.of());
    }

    /** Returns the same status for a client that may not see all keys: prefixes are parts of keys. */
    public Inspection withoutPrefixes() {
        var unnamed = new SpaceStatus(space.forecasts(), List.of(), space.disk());
        return new Inspection(
                time,
                joined,
                fault,
                lastIndex,
                lastTerm,
                members,
                repairs,
                unnamed,
                backup,
                events,
                learnersMax,
                status,
                report,
                build,
                health);
    }

    /** Returns the response in the wire format of protobuf. */
    public Bytes encode() {
        return InspectionCodec.encode(this);
    }

    /**
     * Reads a response. Leaves out fields, limits and reports in {@link #repairs} that only a later version knows. An
     * unknown state in {@link #report} is read as {@code STALLED}, so that it does not count as healthy.
     *
     * @throws org.kvorum.bytes.wire.WireFormatException if it is malformed
     */
    public static Inspection decode(Bytes response) {
        return InspectionCodec.decode(response);
    }

    /**
     * Reads the response of a peer, on which automatic actions depend. If it is malformed, or has an unknown feature
     * level or state, the result has only a {@code STALLED} report with the reason. So that peer never counts as empty,
     * as healthy, or as an etcd member.
     */
    public static Inspection decodeFromPeer(Bytes response) {
        return InspectionCodec.decodeFromPeer(response);
    }
}
