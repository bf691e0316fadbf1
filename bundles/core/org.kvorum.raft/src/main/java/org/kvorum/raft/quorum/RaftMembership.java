// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft.quorum;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The members of the cluster, as sorted sets. It changes by one member at a time, so every old majority shares a member
 * with every new one (thesis, section 4.1).
 *
 * @param voters the members with a vote
 * @param learners the members without a vote
 */
public record RaftMembership(SortedSet<Long> voters, SortedSet<Long> learners) {
    /** No members. */
    public static final RaftMembership EMPTY = new RaftMembership(new TreeSet<>(), new TreeSet<>());

    /**
     * Copies the sets.
     *
     * @throws IllegalArgumentException if a member is in both
     */
    public RaftMembership {
        voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
        learners = Collections.unmodifiableSortedSet(new TreeSet<>(learners));
        if (!Collections.disjoint(learners, voters)) {
            throw new IllegalArgumentException("learners must not vote");
        }
    }

    /** Returns whether the member belongs to the cluster, with or without a vote. */
    public boolean contains(long id) {
        return isVoter(id) || learners.contains(id);
    }

    /** Returns whether the member votes. */
    public boolean isVoter(long id) {
        return voters.contains(id);
    }

    /** Returns all members, in ascending order. */
    public SortedSet<Long> members() {
        var all = new TreeSet<>(voters);
        all.addAll(learners);
        return all;
    }

    /** Returns the quorum rules for these voters. */
    public Majority quorum() {
        return new Majority(voters);
    }
}
