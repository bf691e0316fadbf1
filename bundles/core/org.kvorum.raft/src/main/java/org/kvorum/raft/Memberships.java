// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.kvorum.raft.confchange.Changer;
import org.kvorum.raft.confchange.MemberChangeStep;
import org.kvorum.raft.confchange.RaftMembership;

/** Converts between {@link ConfState} and {@link RaftMembership}. */
final class Memberships {
    private Memberships() {}

    static RaftMembership of(ConfState state) {
        return new RaftMembership(
                new TreeSet<>(state.voters()),
                new TreeSet<>(state.votersOutgoing()),
                new TreeSet<>(state.learners()),
                new TreeSet<>(state.learnersNext()),
                state.autoLeave());
    }

    static ConfState toConfState(RaftMembership membership) {
        return new ConfState(
                List.copyOf(membership.voters()),
                List.copyOf(membership.learners()),
                List.copyOf(membership.outgoing()),
                List.copyOf(membership.learnersNext()),
                membership.autoLeave());
    }

    /** Returns the membership after the change; throws {@link IllegalArgumentException} if the change is not valid. */
    static RaftMembership change(RaftMembership from, ConfChangeV2 change) {
        if (change.leavesJoint()) {
            return Changer.leaveJoint(from);
        }
        return change.entersJoint()
                ? Changer.enterJoint(from, steps(change), change.leavesJointAutomatically())
                : Changer.simple(from, steps(change));
    }

    /** Returns the membership change in an entry; empty for a command. */
    static Optional<ConfChangeV2> changeIn(Entry entry) {
        return switch (entry.type()) {
            case NORMAL -> Optional.empty();
            case CONF_CHANGE ->
                Optional.of(RaftCodec.decodeConfChange(entry.data()).asV2());
            case CONF_CHANGE_V2 -> Optional.of(RaftCodec.decodeConfChangeV2(entry.data()));
        };
    }

    private static List<MemberChangeStep> steps(ConfChangeV2 change) {
        List<MemberChangeStep> steps = new ArrayList<>();
        for (var single : change.changes()) {
            switch (single.type()) {
                case ADD_NODE -> steps.add(new MemberChangeStep(MemberChangeStep.Kind.VOTER, single.nodeId()));
                case ADD_LEARNER_NODE ->
                    steps.add(new MemberChangeStep(MemberChangeStep.Kind.LEARNER, single.nodeId()));
                case REMOVE_NODE -> steps.add(new MemberChangeStep(MemberChangeStep.Kind.REMOVED, single.nodeId()));
                case UPDATE_NODE -> {
                    // The consensus does not use addresses.
                }
            }
        }
        return steps;
    }
}
