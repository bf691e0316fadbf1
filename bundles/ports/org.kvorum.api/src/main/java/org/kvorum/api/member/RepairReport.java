// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;

/**
 * The state that a member with {@code --auto-repair} reports to the others.
 *
 * @param memberId its id; 0 while it has none
 * @param detail a sentence for operators: what is wrong, or what it waits for; empty while it is healthy
 * @param term its raft term; 0 while it does not run
 * @param blank whether it has no entry that a leader has made, and expects none from a backup
 *     ({@code --restore-if-empty})
 * @param appliedIndex its applied index; 0 while it does not run
 * @param revision its revision at about that index
 * @param leads whether it is the leader
 * @param confirmed whether a majority had its hash at its last comparison
 * @param vacancies the members that have left to be replaced, and whose address no member has yet
 * @param upkeep its part in defragmentations, alarms and hand-overs
 */
public record RepairReport(
        long memberId,
        State state,
        String detail,
        long term,
        boolean blank,
        long appliedIndex,
        long revision,
        boolean leads,
        boolean confirmed,
        List<MemberInfo> vacancies,
        Upkeep upkeep) {
    public RepairReport {
        vacancies = List.copyOf(vacancies);
    }

    /** Returns the report of a member that does not run. */
    public static RepairReport idle(State state, String detail, boolean blank) {
        return new RepairReport(0, state, detail, 0, blank, 0, 0, false, false, List.of(), Upkeep.NONE);
    }

    /** The states of a member. */
    public enum State {
        /** It runs, and knows of no fault. */
        HEALTHY,
        /** It runs, but a thread or a disk does not respond. */
        STALLED,
        /** Its data is damaged, and it waits until a repair is safe. */
        DAMAGED,
        /** It has no data, and waits for the other founders, or until a repair is safe. */
        EMPTY,
        /** It has no data, has learned that the cluster has no history yet, and is about to found it. */
        FOUNDING,
        /** It gets new data or a new id, or catches up as a learner after that. */
        REPAIRING,
        /** It needs a repair, but waits because it has had too many: its disk is probably bad. */
        HELD_BACK
    }
}
