// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * A set of voters that decides by majority. The empty set always agrees.
 *
 * <p>The design follows the package {@code quorum} of etcd-io/raft.
 */
public final class Majority {
    /** The commit index of the empty set: no limit. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    private final long[] ids;

    /** Creates the set of these voters. */
    public Majority(Collection<Long> ids) {
        this.ids = ids.stream().mapToLong(Long::longValue).sorted().toArray();
    }

    /** Returns whether this member is the only voter. A removed leader is not, even if only one voter is left. */
    public boolean isOnlyVoter(long id) {
        return ids.length == 1 && ids[0] == id;
    }

    /** Returns whether these members are a quorum. */
    public boolean isReachedBy(LongPredicate members) {
        return 0 < committed(id -> members.test(id) ? 1 : 0);
    }

    /** Returns the highest index that a quorum of the voters has reached. */
    public long committed(LongUnaryOperator reached) {
        if (ids.length == 0) {
            return UNLIMITED;
        }
        var indexes = new long[ids.length];
        for (int i = 0; i < ids.length; i++) {
            indexes[i] = reached.applyAsLong(ids[i]);
        }
        Arrays.sort(indexes);
        // The indexes are in ascending order: this one and all after it form a quorum.
        return indexes[(ids.length - 1) / 2];
    }

    /** Returns the result of the votes so far, which say whether each member has granted its vote. */
    public VoteResult result(Map<Long, Boolean> votes) {
        if (isReachedBy(id -> votes.getOrDefault(id, false))) {
            return VoteResult.WON;
        }
        return isReachedBy(id -> votes.getOrDefault(id, true)) ? VoteResult.PENDING : VoteResult.LOST;
    }
}
