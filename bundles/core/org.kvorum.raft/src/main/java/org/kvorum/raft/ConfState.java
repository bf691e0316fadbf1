// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.Collections;
import java.util.List;
import java.util.TreeSet;

/**
 * The membership at a point of the log ({@code raftpb.ConfState}). Ids are kept in the order given. The fields of a
 * joint configuration are only decoded: like etcd's server, Kvorum changes one member at a time, so every old majority
 * shares a member with every new one (thesis, section 4.1).
 *
 * @param voters the voters (of the incoming configuration when joint)
 * @param learners the learners
 * @param votersOutgoing the voters of the outgoing configuration; empty unless joint
 * @param learnersNext voters of the outgoing configuration that become learners when the joint configuration is left
 * @param autoLeave whether the joint configuration is left without another request
 */
public record ConfState(
        List<Long> voters, List<Long> learners, List<Long> votersOutgoing, List<Long> learnersNext, boolean autoLeave) {
    /** No members. */
    public static final ConfState EMPTY = new ConfState(List.of(), List.of(), List.of(), List.of(), false);

    public ConfState {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
        votersOutgoing = List.copyOf(votersOutgoing);
        learnersNext = List.copyOf(learnersNext);
    }

    /** Returns a configuration of voters and learners that is not joint. */
    public static ConfState of(List<Long> voters, List<Long> learners) {
        return new ConfState(voters, learners, List.of(), List.of(), false);
    }

    /** Returns it with sorted, distinct ids; throws {@link IllegalArgumentException} if Raft cannot use it. */
    ConfState validated() {
        if (!equals(of(voters, learners))) {
            throw new IllegalArgumentException("a joint configuration, which no version of etcd writes: " + this);
        }
        if (!Collections.disjoint(learners, voters)) {
            throw new IllegalArgumentException("learners must not vote");
        }
        return of(List.copyOf(new TreeSet<>(voters)), List.copyOf(new TreeSet<>(learners)));
    }

    /** Returns the membership after the change; throws {@link IllegalArgumentException} if no voter would be left. */
    ConfState after(ConfChange change) {
        var newVoters = new TreeSet<>(voters);
        var newLearners = new TreeSet<>(learners);
        // A change that was rejected after its proposal has the member id 0. The consensus does not use addresses.
        if (change.nodeId() != 0 && change.type() != ConfChangeType.UPDATE_NODE) {
            newVoters.remove(change.nodeId());
            newLearners.remove(change.nodeId());
            if (change.type() != ConfChangeType.REMOVE_NODE) {
                (change.type() == ConfChangeType.ADD_NODE ? newVoters : newLearners).add(change.nodeId());
            }
        }
        if (newVoters.isEmpty()) {
            throw new IllegalArgumentException("all voters removed");
        }
        return of(List.copyOf(newVoters), List.copyOf(newLearners));
    }

    /** Returns whether the member belongs to the cluster, with or without a vote. */
    boolean contains(long id) {
        return isVoter(id) || learners.contains(id);
    }

    /** Returns whether the member votes. */
    boolean isVoter(long id) {
        return voters.contains(id);
    }
}
