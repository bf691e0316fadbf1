// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft.quorum;

/** The vote of one voter. */
public enum Vote {
    /** Granted. */
    YES,
    /** Rejected. */
    NO,
    /** Not answered yet. */
    MISSING
}
