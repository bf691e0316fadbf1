// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** The state that all roles share: term, vote, leader, log and membership. Changes the role. */
final class Consensus {
    private final RaftConfig config;
    private final RaftLog log;
    private final ApplyWindow applyWindow;
    private final Outbox outbox;
    private final Timers timers;
    private final Elections elections = new Elections(this);
    private final TermRules termRules = new TermRules(this);

    private ConfState membership;
    private Majority quorum;
    private long term;
    private long vote;
    private long leader;
    private boolean declinesLeadership;
    private RoleBehavior role = new Follower(this);
    private List<ReadState> readStates = new ArrayList<>();

    /** The membership at the last index that the state machine has applied. */
    private ConfState machineMembership;

    /** Snapshots that this log has installed but the state machine has not applied yet. */
    private final ArrayDeque<Restored> restored = new ArrayDeque<>();

    private record Restored(long index, ConfState membership) {}

    Consensus(RaftConfig config, RaftLog log) {
        var saved = log.savedHardState();
        long applied = Math.max(log.firstIndex() - 1, config.applied());
        // The commit index is saved without an fsync, so the state machine may be ahead of it.
        log.commitTo(Math.max(applied, saved.commit()));
        this.config = config;
        this.log = log;
        this.applyWindow = new ApplyWindow(log, applied, config.backlog().maxApplyBytes());
        this.outbox = new Outbox(config.id());
        this.timers = new Timers(config);
        // The hard state is written after the entries, so a crash can leave entries of a later term.
        term = Math.max(saved.term(), log.lastTerm());
        vote = term == saved.term() ? saved.vote() : 0;
        membership = log.initialMembership().validated();
        quorum = new Majority(membership.voters());
        machineMembership = membership;
    }

    Outcome step(Message message) {
        boolean followed = leader != 0 && leader != id();
        var outcome = termRules.admit(message) ? message.accept(role) : Outcome.IGNORED;
        if (followed && message instanceof Message.VoteRequest request && request.transfer()) {
            elections.competeWithTransferee();
        }
        return outcome;
    }

    // ------------------------------------------------------------ roles

    RoleBehavior becomeFollower(long newTerm, long newLeader) {
        assert term <= newTerm : "term " + newTerm + " after " + term;
        vote = newTerm == term ? vote : 0;
        term = newTerm;
        return assume(new Follower(this), newLeader);
    }

    void becomeCandidate(Elections.Kind kind) {
        assert role.kind() != RaftRole.LEADER : "a leader does not campaign";
        if (kind != Elections.Kind.PRE_ELECTION) {
            term++;
            vote = id();
        }
        assume(new Candidate(this, kind), 0).requestVotes();
    }

    void becomeLeader() {
        assert role.kind() == RaftRole.CANDIDATE : role.kind();
        assume(new Leader(this), id()).start();
    }

    /** Each role begins with a new election timeout, except that a pre-vote changes nothing. */
    private <R extends RoleBehavior> R assume(R newRole, long newLeader) {
        role = newRole;
        leader = newLeader;
        if (newRole.kind() != RaftRole.PRE_CANDIDATE) {
            timers.restart();
        }
        return newRole;
    }

    void declineLeadership(boolean declines) {
        declinesLeadership = declines;
        if (role instanceof Leader leading) {
            leading.resignIfDeclining();
        }
    }

    boolean declinesLeadership() {
        return declinesLeadership;
    }

    void voteFor(long candidate) {
        assert vote == 0 || vote == candidate : "second vote in term " + term;
        vote = candidate;
    }

    void setLeader(long newLeader) {
        assert leader == 0 || newLeader == 0 || leader == newLeader : "two leaders in term " + term;
        leader = newLeader;
    }

    // ------------------------------------------------------------ membership

    /**
     * Applies a committed change and returns the new membership.
     *
     * <p>The state machine may still apply entries from before a snapshot that has already replaced the log. Such a
     * change affects only {@code machineMembership}, not the current membership.
     */
    ConfState changeMembership(ConfChange change) {
        machineMembership = machineMembership.after(change);
        if (restored.isEmpty()) {
            switchTo(machineMembership);
        }
        return machineMembership;
    }

    /** Records that the state machine has reached the index, by entries or by a snapshot. */
    void machineApplied(long index) {
        for (var next = restored.peek(); next != null && next.index() <= index; next = restored.peek()) {
            restored.remove();
            machineMembership = next.membership();
        }
    }

    boolean awaitsApplied() {
        return softState().leader() == 0 || !restored.isEmpty() || applyWindow.awaitsApplied() || role.awaitsApplied();
    }

    /** Adopts the membership of a snapshot that has replaced the log. */
    void restoreMembership(long snapshotIndex, ConfState newMembership) {
        restored.add(new Restored(snapshotIndex, newMembership));
        switchTo(newMembership);
    }

    private void switchTo(ConfState newMembership) {
        membership = newMembership;
        quorum = new Majority(membership.voters());
        role.membershipChanged();
    }

    // ------------------------------------------------------------ state

    RaftConfig config() {
        return config;
    }

    long id() {
        return config.id();
    }

    RaftLog log() {
        return log;
    }

    ApplyWindow applyWindow() {
        return applyWindow;
    }

    ConfState membership() {
        return membership;
    }

    Majority quorum() {
        return quorum;
    }

    Outbox outbox() {
        return outbox;
    }

    Timers timers() {
        return timers;
    }

    Elections elections() {
        return elections;
    }

    long term() {
        return term;
    }

    long vote() {
        return vote;
    }

    long leader() {
        return leader;
    }

    RoleBehavior role() {
        return role;
    }

    HardState hardState() {
        return new HardState(term, vote, log.committed());
    }

    SoftState softState() {
        return new SoftState(leader, role.kind());
    }

    void addReadState(ReadState state) {
        readStates.add(state);
    }

    boolean hasReadStates() {
        return !readStates.isEmpty();
    }

    List<ReadState> takeReadStates() {
        if (readStates.isEmpty()) {
            return List.of();
        }
        var taken = readStates;
        readStates = new ArrayList<>();
        return taken;
    }
}
