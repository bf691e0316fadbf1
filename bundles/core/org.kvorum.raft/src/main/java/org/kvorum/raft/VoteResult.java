// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

/** The result of the votes so far. */
public enum VoteResult {
    /** A quorum agreed. */
    WON,
    /** A quorum cannot agree any more. */
    LOST,
    /** The result depends on missing votes. */
    PENDING
}
