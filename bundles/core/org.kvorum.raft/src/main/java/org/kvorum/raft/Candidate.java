// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.kvorum.bytes.Bytes;

/** A member that requests votes, or asks in a pre-vote whether it would get them (thesis, section 9.6). */
final class Candidate extends RoleBehavior {
    private final boolean preVote;
    private final boolean transfer;

    /** Whether each member has granted its vote; only its first response counts. */
    private final Map<Long, Boolean> votes = new TreeMap<>();

    Candidate(Consensus consensus, Elections.Kind kind) {
        super(consensus);
        this.preVote = kind == Elections.Kind.PRE_ELECTION;
        this.transfer = kind == Elections.Kind.TRANSFER;
    }

    /** Asks the other voters immediately. The own vote counts like theirs: when it is on disk. */
    void requestVotes() {
        var log = consensus.log();
        var outbox = consensus.outbox();
        long self = consensus.id();
        long term = preVote ? consensus.term() + 1 : consensus.term();
        outbox.sendAfterAppend(new Message.VoteResponse(self, self, term, preVote, true));
        for (long to : consensus.membership().voters()) {
            if (to != self) {
                outbox.send(
                        new Message.VoteRequest(to, self, term, log.lastIndex(), log.lastTerm(), preVote, transfer));
            }
        }
    }

    @Override
    RaftRole kind() {
        return preVote ? RaftRole.PRE_CANDIDATE : RaftRole.CANDIDATE;
    }

    @Override
    void tick() {
        consensus.elections().tick();
    }

    @Override
    Outcome propose(List<Bytes> payloads) {
        return Outcome.NO_LEADER;
    }

    @Override
    public Outcome propose(Message.Propose message) {
        return Outcome.NO_LEADER;
    }

    @Override
    public Outcome voteResponse(Message.VoteResponse message) {
        if (message.preVote() != preVote) {
            return Outcome.IGNORED;
        }
        votes.putIfAbsent(message.from(), message.granted());
        var result = consensus.quorum().result(votes);
        if (result == VoteResult.WON && (preVote || isOwnVoteDurable())) {
            if (preVote) {
                consensus.elections().campaign(Elections.Kind.ELECTION);
            } else {
                consensus.becomeLeader();
            }
        } else if (result == VoteResult.LOST) {
            // Keep the term: the member that rejected may be in the same one.
            consensus.becomeFollower(consensus.term(), 0);
        }
        return Outcome.ACCEPTED;
    }

    /**
     * Own rule: a candidate must not lead before its own vote is durable, even if the other votes are enough. Otherwise
     * it could forget the term in a crash, win it again from the same voters, and write other entries with the same
     * index and term.
     */
    private boolean isOwnVoteDurable() {
        return votes.containsKey(consensus.id());
    }

    // A member that sends appends in this term has won its election.

    @Override
    public Outcome append(Message.Append message) {
        return consensus.becomeFollower(message.term(), message.from()).append(message);
    }

    @Override
    public Outcome installSnapshot(Message.InstallSnapshot message) {
        return consensus.becomeFollower(message.term(), message.from()).installSnapshot(message);
    }

    @Override
    public Outcome heartbeat(Message.Heartbeat message) {
        return consensus.becomeFollower(message.term(), message.from()).heartbeat(message);
    }
}
