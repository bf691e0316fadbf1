// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The state that all roles share: term, vote, leader, log and membership. Changes the role, and filters messages before
 * the role receives them.
 *
 * <p>The rules for messages of other terms follow etcd-io/raft.
 */
final class Consensus {
    private final RaftConfig config;
    private final RaftLog log;
    private final Tracker tracker;
    private final Outbox outbox;
    private final Timers timers;
    private final Elections elections = new Elections(this);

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

    Consensus(RaftConfig config, MemoryLog storage) {
        this.config = config;
        this.log = new RaftLog(storage, config.backlog().maxApplyBytes());
        this.tracker = new Tracker(() ->
                new Inflights(config.flow().maxInflightMessages(), config.flow().maxInflightBytes()));
        this.outbox = new Outbox(config.id());
        this.timers = new Timers(config);
        var saved = storage.hardState();
        log.restart(saved.commit(), config.applied());
        term = saved.term();
        vote = saved.vote();
        machineMembership = storage.confState().validated();
        startWith(machineMembership);
    }

    // ------------------------------------------------------------ messages

    Outcome step(Message message) {
        if (isAnswer(message) && tracker.progress(message.from()) == null) {
            return Outcome.IGNORED;
        }
        if (message.term() == 0 && !belongsToNoTerm(message)) {
            return Outcome.IGNORED;
        }
        if (message.term() != 0 && message.term() < term) {
            return answerEarlierTerm(message);
        }
        boolean follows = leader != 0 && leader != id();
        if (term < message.term() && !acceptLaterTerm(message)) {
            return Outcome.IGNORED;
        }
        var outcome = message.accept(role);
        if (follows
                && message instanceof Message.VoteRequest request
                && request.transfer()
                && vote == 0
                && leader == 0
                && !declinesLeadership) {
            // The transferee has a shorter log than this follower, and may lose: do not wait for a timeout.
            elections.campaign(Elections.Kind.PRE_ELECTION);
        }
        return outcome;
    }

    private static boolean isAnswer(Message message) {
        return message instanceof Message.AppendAccepted
                || message instanceof Message.AppendRejected
                || message instanceof Message.VoteResponse
                || message instanceof Message.HeartbeatResponse
                || message instanceof Message.ReadIndexResponse;
    }

    private static boolean belongsToNoTerm(Message message) {
        return message instanceof Message.Propose
                || message instanceof Message.ReadIndex
                || message instanceof Message.TransferLeader;
    }

    /** Adopts the term of the message if it is a real one; returns whether to process the message. */
    private boolean acceptLaterTerm(Message message) {
        if (message instanceof Message.VoteRequest request) {
            boolean hearsLeader = config.elections().checkQuorum() && leader != 0 && timers.isWithinElectionTimeout();
            if (hearsLeader && !request.transfer()) {
                // Ignore it: a member that was disconnected must not depose a working leader.
                return false;
            }
            if (request.preVote()) {
                return true;
            }
        }
        if (message instanceof Message.VoteResponse response && response.preVote() && response.granted()) {
            // The vote is for the next term, which this member enters only when it campaigns.
            return true;
        }
        becomeFollower(message.term(), comesFromLeader(message) ? message.from() : 0);
        return true;
    }

    private static boolean comesFromLeader(Message message) {
        return message instanceof Message.Append
                || message instanceof Message.Heartbeat
                || message instanceof Message.InstallSnapshot;
    }

    private Outcome answerEarlierTerm(Message message) {
        boolean fromEarlierLeader = message instanceof Message.Append || message instanceof Message.Heartbeat;
        if (fromEarlierLeader
                && (config.elections().checkQuorum() || config.elections().preVote())) {
            // The sender leads an older term. With pre-vote or check-quorum, it may never learn of the new term from a
            // vote request, and this member would ignore it forever. A response with the new term makes it step down.
            outbox.sendAfterAppend(new Message.AppendAccepted(message.from(), id(), term, 0));
        } else if (message instanceof Message.VoteRequest request && request.preVote()) {
            outbox.sendAfterAppend(new Message.VoteResponse(message.from(), id(), term, true, false));
        }
        return Outcome.IGNORED;
    }

    // ------------------------------------------------------------ roles

    RoleBehavior becomeFollower(long newTerm, long newLeader) {
        reset(newTerm);
        leader = newLeader;
        role = new Follower(this);
        return role;
    }

    void becomeCandidate(boolean preVote) {
        assert role.kind() != RaftRole.LEADER : "a leader does not campaign";
        if (preVote) {
            leader = 0;
        } else {
            reset(term + 1);
            vote = id();
        }
        role = new Candidate(this, preVote);
    }

    void becomeLeader() {
        assert role.kind() == RaftRole.CANDIDATE : role.kind();
        reset(term);
        leader = id();
        var elected = new Leader(this);
        role = elected;
        elected.start();
    }

    private void reset(long newTerm) {
        assert term <= newTerm : "term " + newTerm + " after " + term;
        if (term < newTerm) {
            term = newTerm;
            vote = 0;
        }
        leader = 0;
        timers.restart();
        tracker.reset(log.lastIndex() + 1);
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
        return softState().leader() == 0 || !restored.isEmpty() || log.isApplyingPaused() || role.awaitsApplied();
    }

    /** Adopts the membership of a snapshot, and resets the progress of all members. */
    void restoreMembership(long snapshotIndex, ConfState membership) {
        restored.add(new Restored(snapshotIndex, membership));
        startWith(membership);
    }

    private void startWith(ConfState membership) {
        tracker.switchTo(membership, log.lastIndex() + 1);
        tracker.reset(log.lastIndex() + 1);
    }

    private void switchTo(ConfState membership) {
        // A new member probably has no entries. Probe one index before the end, so that its response shows where to
        // start.
        tracker.switchTo(membership, Math.max(log.lastIndex(), 1));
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

    Tracker tracker() {
        return tracker;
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
