// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state that must be on disk before a member sends a response that depends on it ({@code raftpb.HardState}; thesis,
 * section 3.8).
 *
 * @param term the current term
 * @param vote the member voted for in that term, 0 for none
 * @param commit the highest index known to be committed
 */
public record HardState(long term, long vote, long commit) {
    /** The state of a new member. */
    public static final HardState EMPTY = new HardState(0, 0, 0);

    /**
     * Written out, because each Ready compares states, and the generated method is slow until the JVM has optimized it.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof HardState that && term == that.term && vote == that.vote && commit == that.commit;
    }

    @Override
    public int hashCode() {
        return Objects.hash(term, vote, commit);
    }
}
