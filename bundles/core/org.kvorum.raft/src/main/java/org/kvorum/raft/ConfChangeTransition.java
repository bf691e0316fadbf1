// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

/**
 * How a membership change uses a joint configuration. The ordinal is the number on the wire
 * ({@code raftpb.ConfChangeTransition}).
 */
public enum ConfChangeTransition {
    /** Applies a single step directly. Several steps use a joint configuration that is left automatically. */
    AUTO,
    /** Uses a joint configuration that is left automatically. */
    JOINT_IMPLICIT,
    /** Uses a joint configuration that stays until an empty change leaves it. */
    JOINT_EXPLICIT
}
