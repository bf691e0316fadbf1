// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.extension.RecoveringMember;
import org.kvorum.api.member.HashComparison;

/** Keeps the result of a {@link RecoveryStep} that compares the hashes of the healthy members. Loop of the recovery. */
final class PeerHashes {
    private static final Duration AGREEMENT_LASTS = Duration.ofMinutes(10);
    private static final Duration DISAGREEMENT_LASTS = Duration.ofSeconds(4);

    private final RepairContext context;
    private final RecoveringMember member;

    private boolean comparing;
    private @Nullable Result last;

    /** Grows when it has not been enough, because etcd members do not report the size of their data. */
    private Duration timeout = Duration.ofSeconds(20);

    private record Result(Set<Long> agreeing, long untilNanos) {}

    PeerHashes(RepairContext context, RecoveringMember member) {
        this.context = context;
        this.member = member;
    }

    /** Returns the largest group with the same hash; {@code null} if there is no recent comparison. */
    @Nullable
    Set<Long> agreeing() {
        return last != null && context.nanos() - last.untilNanos() < 0 ? last.agreeing() : null;
    }

    /** Lets the result expire soon: those that have agreed may not be the quorum that ends a wait. */
    void expireSoon() {
        long soon = context.nanos() + DISAGREEMENT_LASTS.toNanos();
        if (last != null && soon - last.untilNanos() < 0) {
            last = new Result(last.agreeing(), soon);
        }
    }

    /** Begins a comparison unless one is running. Does not wait for it, because a member may never respond. */
    void compare(RecoveryStep.HealthyQuorum healthyQuorum) {
        if (comparing) {
            return;
        }
        comparing = true;
        long begunNanos = context.nanos();
        // After a failure, the revision may be one that a member has compacted.
        var _ = HashComparison.collect(
                        healthyQuorum.healthy(),
                        last == null ? healthyQuorum.revision() : 0,
                        (other, revision) ->
                                member.peers().hashKv(other.peerUrls(), healthyQuorum.clusterId(), revision, timeout))
                .thenAcceptAsync(
                        hashes -> {
                            var group = hashes.largestGroup();
                            boolean all =
                                    group.size() == healthyQuorum.healthy().size();
                            comparing = false;
                            if (timeout.toNanos() <= context.nanos() - begunNanos) {
                                timeout = timeout.plus(timeout);
                            }
                            last = new Result(
                                    group, context.nanos() + (all ? AGREEMENT_LASTS : DISAGREEMENT_LASTS).toNanos());
                        },
                        member.loop());
    }
}
