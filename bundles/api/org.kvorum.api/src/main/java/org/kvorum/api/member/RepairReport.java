// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The state that a member reports to the others while it waits to start, and with {@code --auto-repair} also while it
 * runs.
 *
 * @param memberId its id; 0 while it is recovering
 * @param detail a sentence for operators: what is wrong, or what it waits for; empty while it is healthy
 * @param term its raft term; 0 while it takes no part in Raft
 * @param blank whether it has no entry from a leader, and expects none from a backup ({@code --restore-if-empty})
 * @param data its applied state
 * @param leads whether it is the leader
 * @param confirmed whether a quorum had its hash at its last comparison
 * @param cluster what it knows about its cluster beyond the member list
 * @param maintenance its part in defragmentations, alarms and leadership transfers
 * @param progress of the current step of its repair
 * @param request set while its repair waits for the approval of an operator
 */
public record RepairReport(
        long memberId,
        State state,
        String detail,
        long term,
        boolean blank,
        Data data,
        boolean leads,
        boolean confirmed,
        Cluster cluster,
        MaintenanceStatus maintenance,
        StepProgress progress,
        Optional<Request> request) {
    /** Returns the state for operators. A repair whose step keeps failing is {@code BLOCKED} also during a retry. */
    public State effectiveState() {
        return state == State.REPAIRING && !progress.error().isEmpty() ? State.BLOCKED : state;
    }

    /** Returns the report of a member that takes no part in Raft; see {@link Cluster#id}. */
    public static RepairReport withoutData(State state, String detail, boolean blank, long clusterId) {
        return new RepairReport(
                0,
                state,
                detail,
                0,
                blank,
                Data.NONE,
                false,
                false,
                Cluster.of(clusterId),
                MaintenanceStatus.NONE,
                StepProgress.NONE,
                Optional.empty());
    }

    /**
     * A request for a {@link RepairApproval}.
     *
     * @param token changes when the member restarts, its files change, or it would replace another ID
     * @param name the member's {@code --name}
     * @param data what it would quarantine
     */
    public record Request(long token, String name, DataSummary data) {}

    /**
     * The applied state of a member.
     *
     * @param revision its revision at about the applied index
     * @param exact whether the revision is known to be the one at exactly that index
     * @param sizeBytes the size of its database without free pages
     */
    public record Data(long appliedIndex, long revision, boolean exact, long sizeBytes) {
        /** The state of a member that is recovering. */
        public static final Data NONE = new Data(0, 0, false, 0);
    }

    /**
     * A member's view of its cluster.
     *
     * @param id the cluster ID; in the state {@link State#BOOTSTRAP}, the one that it is about to use; else 0
     * @param token a checksum of its cluster token and its discovery flags; 0 while it is recovering
     * @param pendingReplacements the members that have left to be replaced, and whose address no member has yet
     * @param replacements by the IDs of members and pending replacements
     * @param forcedOut the IDs that {@code --force-new-cluster} has removed. Their data belongs to the earlier history
     * @param approved the tokens of the requests that an operator has approved at this member
     */
    public record Cluster(
            long id,
            long token,
            List<MemberInfo> pendingReplacements,
            Map<Long, Replacement> replacements,
            Set<Long> forcedOut,
            Set<Long> approved) {
        public Cluster {
            pendingReplacements = List.copyOf(pendingReplacements);
            replacements = Map.copyOf(replacements);
            forcedOut = Set.copyOf(forcedOut);
            approved = Set.copyOf(approved);
        }

        /** Returns a view that has only the cluster ID. */
        public static Cluster of(long id) {
            return new Cluster(id, 0, List.of(), Map.of(), Set.of(), Set.of());
        }
    }

    /** The states of a member. */
    public enum State {
        /** It runs, and knows of no fault. */
        HEALTHY,
        /** It runs, but a thread or a disk does not respond. */
        STALLED,
        /** Its data is corrupt, and it waits until a repair is safe. */
        CORRUPT,
        /** It has no data, and waits for the other initial members, or until a repair is safe. */
        EMPTY,
        /** It has no data, and will start without a repair or a restore. */
        BOOTSTRAP,
        /** It gets new data or a new id, or catches up as a learner after that. */
        REPAIRING,
        /** It needs a repair, but waits because it has had too many: its disk is probably bad. */
        BACKOFF,
        /** It needs manual intervention: a repair could discard good data, or a step of it keeps failing. */
        BLOCKED
    }
}
