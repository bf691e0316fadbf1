// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

/** What the backup of a member does. Each poll of the target decides the next state; see {@link #next}. */
enum ShipperState {
    /** The member cannot determine yet whether a timeline of the target is its own. */
    SEARCHING,
    /** Another member writes. */
    STANDING_BY,
    /** The member is the writer, has no timeline that it can continue, and may begin one. */
    BEGINNING,
    /** The member writes chunks and snapshots, and applies the retention. */
    WRITING,
    /** An older history is still being written, so this cluster is probably a copy. */
    PAUSED,
    /** The target belongs to another lineage. */
    REFUSED,
    /** The directory of the target lacks the timeline of this member, so it is probably not mounted. */
    MISSING;

    /**
     * The result of a poll.
     *
     * @param writer whether {@link WriterPolicy} makes this member the writer
     * @param behind whether it must apply more entries before it can compare its log with the target
     * @param canContinue whether its entries continue a timeline
     * @param overdue whether other members have had time to write a chunk that shows its lineage
     */
    record Facts(Lineage.Verdict verdict, boolean writer, boolean behind, boolean canContinue, boolean overdue) {}

    /** Returns the state after a poll. Pure. */
    ShipperState next(Facts facts) {
        if (facts.verdict instanceof Lineage.Blocked blocked) {
            return blocked.state();
        }
        if (facts.verdict instanceof Lineage.Unproven) {
            return facts.overdue || this == REFUSED ? REFUSED : SEARCHING;
        }
        if (!facts.writer) {
            return STANDING_BY;
        }
        if (facts.behind) {
            return SEARCHING;
        }
        return facts.canContinue ? WRITING : BEGINNING;
    }

    /** Returns whether the member refuses to write, and an operator must know it. */
    boolean isBlocked() {
        return this == PAUSED || this == REFUSED || this == MISSING;
    }
}
