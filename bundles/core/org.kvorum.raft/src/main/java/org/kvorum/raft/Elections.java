// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

/** The rules for starting a campaign and for granting votes (paper, sections 5.2 and 5.4.1). */
final class Elections {
    /** Own rule: a member that declines the leadership campaigns only after this many election timeouts. */
    private static final int DECLINING_TIMEOUTS = 4;

    private final Consensus consensus;

    /**
     * The elections since the last leader in which this member had a longer log than the candidate. Without pre-votes,
     * each restarts the election timeout, so a declining member would never reach its longer one.
     */
    private int refusals;

    Elections(Consensus consensus) {
        this.consensus = consensus;
    }

    /** The reason for a campaign. */
    enum Kind {
        /** To learn whether it would win; no member changes its term. */
        PRE_ELECTION,
        /** To become the leader. */
        ELECTION,
        /**
         * To become the leader at the request of the current one: voters need not wait for that one's timeout (thesis,
         * section 4.2.3).
         */
        TRANSFER
    }

    /** Counts a tick without a leader, and campaigns after the election timeout. */
    void tick() {
        refusals = consensus.leader() == 0 ? refusals : 0;
        boolean waits = consensus.declinesLeadership() && refusals < DECLINING_TIMEOUTS;
        if (consensus.timers().electionTick(waits ? DECLINING_TIMEOUTS : 1) && campaign() != Outcome.NOT_A_VOTER) {
            consensus.timers().restartElection();
        }
    }

    /** Starts an ordinary campaign. The only voter needs no pre-vote, because it can disrupt nobody. */
    Outcome campaign() {
        boolean alone = consensus.quorum().isOnlyVoter(consensus.id());
        return campaign(consensus.config().elections().preVote() && !alone ? Kind.PRE_ELECTION : Kind.ELECTION);
    }

    /**
     * Starts a campaign of a follower or a candidate, or returns why it cannot. Votes are counted in the current
     * membership, so that must name this member as a voter, be on disk, and include all committed changes.
     */
    Outcome campaign(Kind kind) {
        var log = consensus.log();
        if (log.isSnapshotPending() || !consensus.membership().isVoter(consensus.id())) {
            return Outcome.NOT_A_VOTER;
        }
        if (log.mayChangeMembershipAfter(consensus.applyWindow().applied())) {
            return Outcome.CONF_CHANGE_NOT_APPLIED;
        }
        consensus.becomeCandidate(kind);
        return Outcome.ACCEPTED;
    }

    /**
     * Own rule: a follower that has lost its leader to a transfer, and refused the transferee, does not wait for a
     * timeout: the transferee has a shorter log and may lose. It always uses a pre-vote, in case the transferee wins.
     */
    void competeWithTransferee() {
        if (isUndecided() && !consensus.declinesLeadership()) {
            campaign(Kind.PRE_ELECTION);
        }
    }

    /** Grants or refuses a vote. So does a learner: it may not know of its promotion. A pre-vote changes no state. */
    Outcome answer(Message.VoteRequest request) {
        boolean granted = !hasNewerLogThan(request) && !isBoundAgainst(request);
        respond(request, granted);
        if (!request.preVote()) {
            if (granted) {
                consensus.voteFor(request.from());
                consensus.timers().restartElection();
            } else if (isUndecided()) {
                refusals = Math.min(refusals + 1, DECLINING_TIMEOUTS);
            }
        }
        return Outcome.ACCEPTED;
    }

    /** Responds when term and vote are on disk. A grant names the term that it is for, a refusal the own term. */
    void respond(Message.VoteRequest request, boolean granted) {
        long term = granted ? request.term() : consensus.term();
        var response = new Message.VoteResponse(request.from(), consensus.id(), term, request.preVote(), granted);
        consensus.outbox().sendAfterAppend(response);
    }

    /** A candidate whose log is less up to date may lack committed entries (paper, section 5.4.1). */
    private boolean hasNewerLogThan(Message.VoteRequest request) {
        long term = consensus.log().lastTerm();
        return request.lastTerm() == term
                ? request.lastIndex() < consensus.log().lastIndex()
                : request.lastTerm() < term;
    }

    /** In the current term, a vote or a known leader binds the member: it can only repeat its vote. */
    private boolean isBoundAgainst(Message.VoteRequest request) {
        return request.term() == consensus.term() && !isUndecided() && consensus.vote() != request.from();
    }

    private boolean isUndecided() {
        return consensus.vote() == 0 && consensus.leader() == 0;
    }
}
