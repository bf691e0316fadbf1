// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * An entry of the {@link EventLog}.
 *
 * @param time when it happened, in whole milliseconds
 * @param kind one word in lower case: {@link #REPAIR}, or what the member has observed, such as {@code leader}
 * @param action for a repair, its name in lower case with hyphens, which is also the label of the metric. For an
 *     observation, what identifies it on all members; empty if the text does
 * @param text one line for operators, of at most 1,000 characters
 * @param warning whether it is a sign of trouble
 */
public record MemberEvent(Instant time, String kind, String action, String text, boolean warning) {
    /** The kind of the actions that the member itself has taken because of {@code --auto-repair}. */
    public static final String REPAIR = "repair";

    /** The kind of the observations about the leader. */
    public static final String LEADER = "leader";

    /** The kind of the leadership transfers that the member has started. Their action is the reason. */
    public static final String PLACEMENT = "placement";

    private static final int TEXT_LENGTH_MAX = 1000;

    /** Truncates the time and the text, and replaces line breaks with spaces. */
    public MemberEvent {
        time = time.truncatedTo(ChronoUnit.MILLIS);
        text = text.substring(0, Math.min(text.length(), TEXT_LENGTH_MAX)).replaceAll("\\R", " ");
    }

    /**
     * Returns the action of the observation that a peer has become reachable or unreachable. The latter has the kind
     * {@link #LEADER} if the peer was the leader.
     */
    public static String reachability(long memberId, boolean reachable) {
        return (reachable ? "reachable/" : "unreachable/") + Long.toHexString(memberId);
    }

    /** Returns whether it is of the kind {@link #REPAIR}. */
    public boolean isRepair() {
        return kind.equals(REPAIR);
    }
}
