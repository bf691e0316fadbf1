// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

/** The outcome of a request or a message. Only {@link #ACCEPTED} has an effect. */
public enum Outcome {
    /**
     * Accepted. A proposal is in the leader's log or on its way to the leader; it is not committed yet and may still be
     * lost.
     */
    ACCEPTED,
    /** Ignored, because it is outdated, from an unknown member, or not for this role. */
    IGNORED,
    /** There is no leader; retry when {@link Ready#softState()} reports one. */
    NO_LEADER,

    /** The leader has reached its limit of uncommitted bytes; retry more slowly. */
    TOO_MUCH_UNCOMMITTED,
    /** The leader is transferring its leadership; propose to the next leader. */
    LEADER_TRANSFER,
    /** This member is not in the configuration, or has no vote where one is needed. */
    NOT_A_VOTER,
    /** Committed membership changes must be applied first. */
    CONF_CHANGE_NOT_APPLIED,
    /** Another membership change is running, or the change is not valid in the current configuration. */
    CONF_CHANGE_REFUSED
}
