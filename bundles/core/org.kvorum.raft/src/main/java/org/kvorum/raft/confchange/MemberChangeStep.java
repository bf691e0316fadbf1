// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft.confchange;

/**
 * A change of one member.
 *
 * @param kind its new role
 * @param id the member
 */
public record MemberChangeStep(Kind kind, long id) {
    /** The new role of a member. */
    public enum Kind {
        /** A voter. */
        VOTER,
        /** A learner, without a vote. */
        LEARNER,
        /** Removed from the cluster. */
        REMOVED
    }
}
