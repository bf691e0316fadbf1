// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

/**
 * Decides for each kind of message whether it reaches the role. The basic rule is that of the paper, section 5.1: a
 * message of an older term is dropped, and a newer term makes the member a follower.
 */
final class TermRules {
    private final Consensus consensus;

    TermRules(Consensus consensus) {
        this.consensus = consensus;
    }

    /** Returns whether the role must handle the message. May change the term and the role first. */
    boolean admit(Message message) {
        if (message instanceof Message.Propose
                || message instanceof Message.ReadIndex
                || message instanceof Message.TransferLeader) {
            // Requests of clients need not belong to a term.
            return message.term() == 0 || joinTerm(message, 0);
        } else if (message.term() == 0) {
            return false;
        } else if (message instanceof Message.Append || message instanceof Message.Heartbeat) {
            return admitReplication(message);
        } else if (message instanceof Message.InstallSnapshot) {
            return joinTerm(message, message.from());
        } else if (message instanceof Message.TimeoutNow) {
            return joinTerm(message, 0);
        } else if (message instanceof Message.VoteRequest request) {
            return admitVoteRequest(request);
        }
        return admitResponse(message);
    }

    /**
     * With check-quorum or pre-vote, this member's campaigns do not raise the term of an outdated leader. Without a
     * response, that leader might never learn of the term, and this member could never follow it.
     */
    private boolean admitReplication(Message message) {
        var settings = consensus.config().elections();
        if (isOutdated(message) && (settings.checkQuorum() || settings.preVote())) {
            var response = new Message.AppendAccepted(message.from(), consensus.id(), consensus.term(), 0);
            consensus.outbox().sendAfterAppend(response);
        }
        return joinTerm(message, message.from());
    }

    /** A pre-vote changes no term (thesis, section 9.6). An outdated one is refused, so that its sender catches up. */
    private boolean admitVoteRequest(Message.VoteRequest request) {
        if (disruptsLeader(request)) {
            return false;
        }
        if (request.preVote() && isOutdated(request)) {
            consensus.elections().respond(request, false);
            return false;
        }
        return request.preVote() || joinTerm(request, 0);
    }

    /** A leader that was heard lately is replaced only at its own request (thesis, section 4.2.3). */
    private boolean disruptsLeader(Message.VoteRequest request) {
        return consensus.term() < request.term()
                && !request.transfer()
                && consensus.config().elections().checkQuorum()
                && consensus.leader() != 0
                && consensus.timers().isWithinElectionTimeout();
    }

    /** Only responses of members count. A granted pre-vote names a term that the candidate has yet to enter. */
    private boolean admitResponse(Message response) {
        if (!consensus.membership().contains(response.from())) {
            return false;
        }
        boolean grantsPreVote = response instanceof Message.VoteResponse vote && vote.preVote() && vote.granted();
        return grantsPreVote ? !isOutdated(response) : joinTerm(response, 0);
    }

    /** Applies the basic rule; {@code leader} is that of the message's term, or 0 if the message does not show it. */
    private boolean joinTerm(Message message, long leader) {
        if (consensus.term() < message.term()) {
            consensus.becomeFollower(message.term(), leader);
        }
        return !isOutdated(message);
    }

    private boolean isOutdated(Message message) {
        return message.term() < consensus.term();
    }
}
