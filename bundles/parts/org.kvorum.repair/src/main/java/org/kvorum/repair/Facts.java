// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.member.Damage;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.repair.Recovered;
import org.kvorum.api.transport.PeerCall;

/**
 * All that the {@link RecoveryPolicy} knows.
 *
 * @param founders {@code null} until the discovery has found them
 * @param calls the recent attempts of other members to connect to this one
 * @param peers the processes that have answered in this round
 * @param now the time of the wall clock
 * @param waited the time since the recovery began
 */
record Facts(
        Self self,
        Progress progress,
        @Nullable InitialCluster founders,
        List<PeerCall> calls,
        List<Peer> peers,
        Instant now,
        Duration waited) {
    /**
     * The idle member.
     *
     * @param urls its advertised peer URLs
     * @param founder whether it may found a cluster
     * @param mayBeAlone whether it has not just run beside other members
     * @param wanted whether {@code --members-file} names it
     * @param damage {@code null} if it has no data
     * @param memberId the id in its log; 0 unless only its store is damaged
     * @param rebuilds the earlier repairs of its store
     * @param vainRebuilds how many of them were tried since it last ran
     */
    record Self(
            String name,
            List<String> urls,
            boolean founder,
            boolean mayBeAlone,
            boolean wanted,
            long learnersMax,
            @Nullable Damage damage,
            long memberId,
            Streak rebuilds,
            int vainRebuilds) {}

    /**
     * The steps that this recovery has taken.
     *
     * @param foundingTerm the term for {@link Recovered.Found} once all founders were seen without history; else 0
     * @param lingered the time since then
     * @param agreeing the members that have the hash of the majority; {@code null} if there is no recent comparison
     * @param left the member whose removal it has proposed
     * @param announcedId the id that it has proposed to start under; else 0
     * @param backup what it has last seen in the target
     */
    record Progress(
            long foundingTerm,
            Duration lingered,
            Turn turn,
            @Nullable Set<Long> agreeing,
            @Nullable MemberInfo left,
            long announcedId,
            Backup backup) {}

    /** Whether there is a backup that the cluster is to be restored from. */
    enum Backup {
        /** The member has no {@code --restore-if-empty}, or its target has no timeline. */
        NONE,
        /** The member has not seen its target lately. */
        UNKNOWN,
        FOUND
    }

    /** Only one member is repaired at a time. A member first claims the turn, and then looks whether another has. */
    enum Turn {
        NONE,
        CLAIMED,
        HELD
    }

    Optional<Peer> peerAt(List<String> urls) {
        return peers.stream().filter(peer -> peer.isAt(urls)).findFirst();
    }
}
