// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

/**
 * The leader's log contradicts an entry that this member knows to be committed. Raft rules that out within one history:
 * either two histories have the same cluster ID, or other members have lost entries that they had acknowledged. The
 * member must stop; its log may be the only copy of those entries.
 */
public final class DivergedLogError extends AssertionError {
    private static final long serialVersionUID = 1;

    DivergedLogError(long index) {
        super("the leader's log differs from the committed log of this member at index " + index);
    }
}
