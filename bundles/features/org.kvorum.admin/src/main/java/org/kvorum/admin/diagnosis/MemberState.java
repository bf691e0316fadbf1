// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.util.Optional;
import org.kvorum.api.member.MemberInfo;

/**
 * A member of the member list, and its condition.
 *
 * @param info its entry in the list
 * @param condition its condition
 * @param detail the reason for the condition; may be empty
 * @param observation its responses; empty if it has not responded
 * @param votes whether it counts for a quorum, or would as a voter. One with a corrupt store and an intact WAL does
 * @param progress of its repair; empty if there is none, or the step has no measure
 */
public record MemberState(
        MemberInfo info,
        Condition condition,
        String detail,
        Optional<Observation> observation,
        boolean votes,
        Optional<Progress> progress) {
    /**
     * How far the current step of a repair has come.
     *
     * @param total positive, and at least {@code done}
     * @param text both numbers with their unit
     */
    public record Progress(long done, long total, String text) {}

    /** The condition of a member. */
    public enum Condition {
        /** It responds, receives and applies the entries of a leader, and knows of no fault. */
        HEALTHY,
        /** It does not respond to the observer, but another member has a connection to it. */
        CONNECTED,
        /** It responds, and has no leader. */
        LEADERLESS,
        /** It has a leader, but their link carries no entries. */
        CUT_OFF,
        /** It does not keep up with the committed entries. */
        LAGGING,
        /** A thread or a disk does not respond, or its health check fails. */
        STALLED,
        /** Its data is corrupt or differs from that of the quorum, and no repair runs. */
        CORRUPT,
        /** It needs a repair, and waits until that is safe. */
        WAITING,
        /** It is being repaired. */
        REPAIRING,
        /** It needs a repair, but has had too many. */
        BACKOFF,
        /** A step of its repair keeps failing, and is retried. */
        FAILING,
        /** It needs a repair that requires manual intervention. */
        BLOCKED,
        /** It is unreachable. */
        DOWN
    }

    /** Returns its id. */
    public long id() {
        return info.id();
    }

    /** Returns its name, or its id in hexadecimal if it has none. */
    public String name() {
        return info.label();
    }

    /** Returns whether it works, as far as is known. */
    public boolean works() {
        return condition == Condition.HEALTHY || condition == Condition.CONNECTED;
    }

    /** Returns whether it runs with its Raft log, healthy or not. */
    public boolean isReachable() {
        return observation.isPresent() || votes() || condition == Condition.STALLED;
    }
}
