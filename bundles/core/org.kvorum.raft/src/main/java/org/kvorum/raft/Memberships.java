// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.List;
import java.util.TreeSet;
import org.kvorum.raft.quorum.RaftMembership;

/** Converts between {@link ConfState} and {@link RaftMembership}. */
final class Memberships {
    private Memberships() {}

    static RaftMembership of(ConfState state) {
        if (!state.equals(ConfState.of(state.voters(), state.learners()))) {
            throw new IllegalArgumentException("a joint configuration, which no version of etcd writes: " + state);
        }
        return new RaftMembership(new TreeSet<>(state.voters()), new TreeSet<>(state.learners()));
    }

    static ConfState toConfState(RaftMembership membership) {
        return ConfState.of(List.copyOf(membership.voters()), List.copyOf(membership.learners()));
    }

    /** Returns the membership after the change; throws {@link IllegalArgumentException} if no voter would be left. */
    static RaftMembership change(RaftMembership from, ConfChange change) {
        var voters = new TreeSet<>(from.voters());
        var learners = new TreeSet<>(from.learners());
        // A change that was rejected after its proposal has the member id 0. The consensus does not use addresses.
        if (change.nodeId() != 0 && change.type() != ConfChangeType.UPDATE_NODE) {
            voters.remove(change.nodeId());
            learners.remove(change.nodeId());
            if (change.type() != ConfChangeType.REMOVE_NODE) {
                (change.type() == ConfChangeType.ADD_NODE ? voters : learners).add(change.nodeId());
            }
        }
        if (voters.isEmpty()) {
            throw new IllegalArgumentException("all voters removed");
        }
        return new RaftMembership(voters, learners);
    }
}
