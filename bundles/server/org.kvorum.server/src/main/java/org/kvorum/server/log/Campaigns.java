// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.time.Duration;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.raft.Raft;

/** Starts elections before the election timeout, and keeps a member out of them while it must not lead. Raft loop. */
final class Campaigns {
    private final long memberId;
    private final Raft raft;
    private final EventLoop loop;
    private final Duration tickInterval;
    private final Runnable campaign;

    /** Whether this member is about to stop. */
    private volatile boolean leaving;

    /** Whether this member cannot do the work of a leader now. */
    private volatile boolean ineligible;

    /** Whether a sole voter may campaign yet. */
    private boolean begun;

    /** How often this member has learned of a leader. */
    private long leadersSeen;

    /** Creates the object; {@code campaign} starts a campaign and passes on the output of Raft. */
    Campaigns(long memberId, Raft raft, EventLoop loop, Duration tickInterval, Runnable campaign) {
        this.memberId = memberId;
        this.raft = raft;
        this.loop = loop;
        this.tickInterval = tickInterval;
        this.campaign = campaign;
    }

    /** Lets a sole voter campaign from now on. */
    void begin() {
        begun = true;
        campaignIfAlone();
    }

    /**
     * Campaigns if there is no leader and this member is the only voter. Has no effect while committed membership
     * changes wait to be applied.
     */
    void campaignIfAlone() {
        if (begun && raft.softState().leader() == 0 && raft.isSoleVoter()) {
            raft.campaign();
        }
    }

    /** Declines the leadership from now on. */
    void leave() {
        leaving = true;
        raft.declineLeadership(true);
    }

    void setIneligible(boolean isIneligible) {
        ineligible = isIneligible;
        raft.declineLeadership(declines());
    }

    /** Any thread. */
    boolean declines() {
        return leaving || ineligible;
    }

    /**
     * Cancels the scheduled campaigns, because their election is over. They would compete with the transferee of a
     * leadership transfer, during which there is no leader either.
     */
    void leaderElected() {
        leadersSeen++;
    }

    /** Campaigns in turn, starting after one heartbeat. */
    void campaignSoon() {
        scheduleUnlessElected(tickInterval, () -> campaignInTurn(0));
    }

    /** Forgets the member if it is the leader, and then campaigns in turn. */
    void suspect(long suspect) {
        raft.reportUnreachable(suspect);
        if (suspect != 0 && suspect != memberId && raft.softState().leader() == suspect) {
            raft.forgetLeader();
            campaignInTurn(suspect);
        }
    }

    /**
     * The voter with the lowest id campaigns immediately, and each next one a heartbeat later, which avoids a split
     * vote.
     *
     * @param gone a voter that has no turn; 0 for none
     */
    private void campaignInTurn(long gone) {
        var voters = raft.status().confState().voters().stream()
                .filter(id -> id != gone)
                .sorted()
                .toList();
        int turn = voters.indexOf(memberId);
        if (0 <= turn) {
            scheduleUnlessElected(Duration.ofNanos(turn * tickInterval.toNanos()), () -> {
                if (!declines()) {
                    campaign.run();
                }
            });
        }
    }

    private void scheduleUnlessElected(Duration delay, Runnable task) {
        long seen = leadersSeen;
        loop.schedule(delay, () -> {
            if (leadersSeen == seen && raft.softState().leader() == 0) {
                task.run();
            }
        });
    }
}
