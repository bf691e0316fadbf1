// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.concurrent.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects membership changes that could leave the cluster without a quorum ({@code --strict-reconfig-check}). Counts
 * the members that have started, and those that have been connected to this one for a while. Thread-safe.
 *
 * <p>The rules follow etcd's checks of a reconfiguration.
 *
 * @param strict whether the guard is active; otherwise it allows all changes
 * @param activeSinceNanos returns the time since when a member is connected, or empty
 */
public record QuorumGuard(
        boolean strict,
        long memberId,
        Membership membership,
        LongFunction<OptionalLong> activeSinceNanos,
        Ticker ticker) {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumGuard.class);

    /** How long a member must have been connected to count. */
    static final Duration HEALTH_INTERVAL = Duration.ofSeconds(5);

    /** Returns the reason if no member may be added now, or empty. */
    Optional<ErrorCode> againstAddition(boolean learner) {
        if (!strict) {
            return Optional.empty();
        }
        var voters = voters();
        if (!learner && !isStartedQuorumWithOneMore(voters)) {
            return refuse("add", ErrorCode.NOT_ENOUGH_STARTED_MEMBERS);
        }
        // Count the new member as disconnected. A single member must be allowed to grow nevertheless.
        return voters.size() == 1 || MemberInfo.quorum(voters.size() + 1) <= connected(voters)
                ? Optional.empty()
                : refuse("add", ErrorCode.UNHEALTHY);
    }

    /** Returns the reason if the member must not be removed now, or empty. */
    Optional<ErrorCode> againstRemoval(long id) {
        // Only the removal of a voter changes the quorum. An unknown id is rejected when the change is applied.
        if (!strict || membership.member(id).map(MemberInfo::learner).orElse(true)) {
            return Optional.empty();
        }
        var voters = voters();
        var rest = voters.stream().filter(member -> member.id() != id).toList();
        long quorum = MemberInfo.quorum(rest.size());
        if (started(rest) < quorum) {
            return refuse("remove", ErrorCode.NOT_ENOUGH_STARTED_MEMBERS);
        }
        // If the cluster loses a working voter, it needs one to spare.
        boolean working = id == memberId || activeSinceNanos.apply(id).isPresent();
        return working && connected(voters) <= quorum ? refuse("remove", ErrorCode.UNHEALTHY) : Optional.empty();
    }

    /** Returns the reason if no learner may be promoted now, or empty. */
    Optional<ErrorCode> againstPromotion() {
        var voters = voters();
        return !strict || MemberInfo.quorum(voters.size() + 1) <= started(voters) + 1
                ? Optional.empty()
                : refuse("promote", ErrorCode.NOT_ENOUGH_STARTED_MEMBERS);
    }

    private static Optional<ErrorCode> refuse(String change, ErrorCode reason) {
        LOG.atWarn().addKeyValue("error", reason.text()).log("rejecting member " + change + " request");
        return Optional.of(reason);
    }

    private List<MemberInfo> voters() {
        return membership.members().stream().filter(member -> !member.learner()).toList();
    }

    private static boolean isStartedQuorumWithOneMore(List<MemberInfo> voters) {
        return (voters.size() == 1 && started(voters) == 1) || MemberInfo.quorum(voters.size() + 1) <= started(voters);
    }

    private static int started(List<MemberInfo> members) {
        return (int) members.stream().filter(member -> !member.name().isEmpty()).count();
    }

    private int connected(List<MemberInfo> members) {
        long since = ticker.nanos() - HEALTH_INTERVAL.toNanos();
        return (int) members.stream()
                .filter(member -> {
                    var active = activeSinceNanos.apply(member.id());
                    return member.id() == memberId || (active.isPresent() && active.getAsLong() - since < 0);
                })
                .count();
    }
}
