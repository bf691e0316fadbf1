// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft.quorum;

import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * Two sets of voters that must both agree, while the membership changes from one to the other (paper, section 6).
 *
 * @param incoming the voters of the new configuration, or of the only one
 * @param outgoing the voters of the old configuration; empty unless joint
 */
public record JointQuorum(Majority incoming, Majority outgoing) {
    /** Returns the highest index that both sets have reached. */
    public long committed(LongUnaryOperator reached) {
        return Math.min(incoming.committed(reached), outgoing.committed(reached));
    }

    /** Returns whether these members are a quorum of both sets. */
    public boolean isReachedBy(LongPredicate members) {
        return 0 < committed(id -> members.test(id) ? 1 : 0);
    }

    /** Returns the result of the votes: won if both sets agree, lost if one of them rejects. */
    public VoteResult result(LongFunction<Vote> votes) {
        var first = incoming.result(votes);
        var second = outgoing.result(votes);
        if (first == second) {
            return first;
        }
        return first == VoteResult.LOST || second == VoteResult.LOST ? VoteResult.LOST : VoteResult.PENDING;
    }

    /** Returns whether the member votes in either set. */
    public boolean contains(long id) {
        return incoming.contains(id) || outgoing.contains(id);
    }

    /** Returns whether this member is the only voter. A removed leader is not, even if only one voter is left. */
    public boolean isOnlyVoter(long id) {
        return incoming.size() == 1 && incoming.contains(id) && outgoing.isEmpty();
    }
}
