// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.health;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.raft.PeerStatus;
import org.kvorum.raft.RaftStatus;
import org.kvorum.server.health.PlacementPolicy.Reason;

/**
 * Limits the transfers away from a leader that reaches a quorum. Each one resets all leases and restarts a snapshot
 * transfer, and the leader's own traffic may be what makes it look bad. Does no I/O. Raft loop.
 */
final class TransferBudget {
    /** For the whole cluster. */
    private static final int PER_DAY = 8;

    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    /** For so many election timeouts, the measurements still show a transfer or a catch-up. */
    private static final int AFTERMATH = 15;

    /** After a transfer that has not helped, the leader must look good for so many election timeouts. */
    private static final int CALM = 120;

    /** A member that never catches up must not keep a bad leader in place. */
    private static final Duration CATCH_UP_MAX = Duration.ofHours(1);

    /** The times of this member's transfers, by term: a retry is not charged again. */
    private final Map<Long, Long> spent = new HashMap<>();

    /** The last reported count of each other member, also if it is unreachable now. */
    private final Map<Long, Long> reported = new HashMap<>();

    /** When each member has last reported. A day later, all its transfers have expired. */
    private final Map<Long, Long> heard = new HashMap<>();

    /** The commit index at which each follower has returned or joined. */
    private final Map<Long, Long> targets = new HashMap<>();

    private long millis;
    private long timeoutMillis;
    private long term;
    private long futileUntilMillis;

    /** Rises during a catch-up, and falls as fast after it. */
    private long catchUpMillis;

    /** When that was last 0. */
    private long caughtUpMillis;

    long spentHere() {
        return spent.size();
    }

    void observe(ClusterHealth view, MemberHealth own, RaftStatus raft, long now) {
        timeoutMillis = own.progress().timeoutMillis();
        term = own.term();
        spent.values().removeIf(time -> DAY_MILLIS < now - time);
        reported.keySet().retainAll(view.voters());
        view.reports().keySet().forEach(id -> heard.put(id, now));
        heard.values().removeIf(time -> DAY_MILLIS < now - time);
        reported.keySet().retainAll(heard.keySet());
        targets.keySet().retainAll(raft.peers().keySet());
        boolean catchUp = false;
        for (var other : view.reports().values()) {
            if (other.memberId() != own.memberId()) {
                var before = reported.put(other.memberId(), other.transfers());
                if (before != null && before < other.transfers()) {
                    futileUntilMillis = Math.max(futileUntilMillis, now + AFTERMATH * timeoutMillis);
                }
                catchUp |= catchesUp(
                        other,
                        view.link(own.leader(), other.memberId()).quality().isBroken(),
                        raft);
            }
        }
        catchUpMillis = Math.max(
                0, Math.min(AFTERMATH * timeoutMillis, catchUpMillis + (catchUp ? now - millis : millis - now)));
        caughtUpMillis = catchUpMillis == 0 ? now : caughtUpMillis;
        millis = now;
    }

    /** A member that only lags behind a bad link does not count: a transfer may help it. A follower cannot tell. */
    private boolean catchesUp(MemberHealth member, boolean cutOff, RaftStatus raft) {
        var peer = raft.peers().get(member.memberId());
        if (peer != null && (cutOff || peer.mode() != PeerStatus.Mode.REPLICATE)) {
            targets.put(member.memberId(), raft.hardState().commit());
        }
        return !cutOff
                && (member.priority() != MemberStatus.CANNOT_LEAD
                        || (peer != null && peer.mode() == PeerStatus.Mode.SNAPSHOT))
                && (peer == null
                        ? 2 * timeoutMillis < member.progress().lagMillis()
                        : peer.match() < targets.getOrDefault(member.memberId(), 0L));
    }

    /** Returns whether a transfer that is due may begin, and charges it. A priority has a backoff of its own. */
    boolean take(Reason reason, boolean commits) {
        if (commits && 0 < catchUpMillis && millis - caughtUpMillis < CATCH_UP_MAX.toMillis()) {
            return false;
        }
        if (reason == Reason.PRIORITY || (reason == Reason.CONNECTIVITY && !commits)) {
            return true;
        }
        if (reason != Reason.CONNECTIVITY && millis < futileUntilMillis) {
            // The fault has followed the leadership.
            futileUntilMillis = millis + CALM * timeoutMillis;
            return false;
        }
        if (spent.size() + reported.values().stream().mapToLong(each -> each).sum() < PER_DAY) {
            spent.putIfAbsent(term, millis);
        }
        return spent.containsKey(term);
    }
}
