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
        return switch (message) {
            // Requests of clients need not belong to a term.
            case Message.Propose _, Message.ReadIndex _, Message.TransferLeader _ ->
                message.term() == 0 || joinTerm(message, 0);
            case Message _ when message.term() == 0 -> false;
            case Message.Append _, Message.Heartbeat _ -> admitReplication(message);
            case Message.InstallSnapshot _ -> joinTerm(message, message.from());
            case Message.TimeoutNow _ -> joinTerm(message, 0);
            case Message.VoteRequest request -> admitVoteRequest(request);
            case Message.AppendAccepted _,
                    Message.AppendRejected _,
                    Message.VoteResponse _,
                    Message.HeartbeatResponse _,
                    Message.ReadIndexResponse _ -> admitResponse(message);
        };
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
