// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerObservation;

/**
 * All that the {@link RecoveryPolicy} knows.
 *
 * @param initialMembers {@code null} until the discovery has found them
 * @param calls the recent attempts of other members to connect to this one
 * @param peers the processes that have responded in this round
 * @param logs the digests of those that have sent one, by their URLs; requested if this member has a WAL
 * @param now the time of the wall clock
 * @param waited the time since the recovery began
 */
record RecoveryInput(
        Self self,
        Progress progress,
        @Nullable InitialCluster initialMembers,
        List<PeerCall> calls,
        List<PeerObservation> peers,
        Map<List<String>, LogDigest> logs,
        Instant now,
        Duration waited) {
    /**
     * The recovering member.
     *
     * @param urls its advertised peer URLs
     * @param mayBeAlone whether it has not just run beside other members
     * @param listed the members in {@code --members-file}
     * @param corruption {@code null} if it has no data, and never had any
     */
    record Self(
            String name,
            List<String> urls,
            Flags flags,
            boolean mayBeAlone,
            List<MemberInfo> listed,
            long learnersMax,
            @Nullable Corruption corruption,
            Data data) {
        boolean is(Corruption.Part part) {
            return corruption != null && corruption.part() == part;
        }

        /** Returns whether it has an intact WAL that does not fit its store or the cluster. */
        boolean hasUnfitWal() {
            return data.files() == Files.WITH_WAL
                    && corruption != null
                    && corruption.intact()
                    && !is(Corruption.Part.STORE);
        }

        /** Returns whether {@code --members-file} names it. */
        boolean wanted() {
            return MembersFile.has(listed, urls);
        }
    }

    /**
     * What its data directory shows.
     *
     * @param clusterId the cluster that it belongs to; 0 if that is unknown
     * @param memberId the member that its data belongs to; 0 if that is unknown, or the data is quarantined
     * @param keepsId whether only the store is corrupt
     * @param freeBytes the free space of its disk
     * @param members the member list in its store; empty if that is unknown
     */
    record Data(
            long clusterId,
            long memberId,
            boolean keepsId,
            long freeBytes,
            RepairState state,
            Files files,
            LogDigest log,
            List<MemberInfo> members) {}

    /** The data that a replacement would quarantine. */
    enum Files {
        NONE,
        WITHOUT_WAL,
        WITH_WAL
    }

    /**
     * The steps that this recovery has taken.
     *
     * @param nanos the monotonic time
     * @param salt for the cluster ID, if this member chooses it
     * @param nonce identifies this recovery, and so this state of the data directory
     * @param agreeing the members that have the hash of the quorum; {@code null} if there is no recent comparison
     * @param backup what it has last seen in the target
     */
    record Progress(
            Phase phase,
            long nanos,
            long salt,
            long nonce,
            @Nullable Set<Long> agreeing,
            Backup backup) {}

    /** Whether there is a backup that the cluster is to be restored from. */
    enum Backup {
        /** The member has no {@code --restore-if-empty}, or its target has no timeline. */
        NONE,
        /** The member has not seen its target recently. */
        UNKNOWN,
        FOUND
    }

    /** Returns the clusters that peers belong to, or are about to bootstrap. */
    SortedSet<Long> clusterIds() {
        return Stream.concat(
                        calls.stream().map(PeerCall::clusterId), peers.stream().map(PeerObservation::clusterId))
                .filter(id -> id != 0)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns what the members of a cluster report about it. */
    Stream<RepairReport.Cluster> views(long clusterId) {
        return peers.stream()
                .flatMap(peer -> Stream.ofNullable(peer.report()))
                .map(RepairReport::cluster)
                .filter(view -> view.id() == clusterId);
    }

    Optional<PeerObservation> peerAt(List<String> urls) {
        return peers.stream().filter(peer -> peer.isAt(urls)).findFirst();
    }
}
