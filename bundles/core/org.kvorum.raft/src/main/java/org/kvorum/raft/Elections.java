// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

/**
 * The rules for requesting votes and for granting them (paper, sections 5.2 and 5.4.1).
 *
 * <p>The kinds of campaigns and their conditions follow etcd-io/raft.
 */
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
        if (consensus.timers().electionTick(waits ? DECLINING_TIMEOUTS : 1) && isPromotable()) {
            consensus.timers().restartElection();
            campaign();
        }
    }

    /** Campaigns, with a pre-vote first if that is enabled and there are other voters. */
    Outcome campaign() {
        boolean ask = consensus.config().elections().preVote()
                && !consensus.tracker().quorum().isOnlyVoter(consensus.id());
        return campaign(ask ? Kind.PRE_ELECTION : Kind.ELECTION);
    }

    Outcome campaign(Kind kind) {
        if (consensus.role().kind() == RaftRole.LEADER) {
            return Outcome.IGNORED;
        }
        if (!isPromotable()) {
            return Outcome.NOT_A_VOTER;
        }
        if (hasUnappliedConfChange()) {
            return Outcome.CONF_CHANGE_NOT_APPLIED;
        }
        boolean preVote = kind == Kind.PRE_ELECTION;
        consensus.becomeCandidate(preVote);
        long term = preVote ? consensus.term() + 1 : consensus.term();
        for (long voter : consensus.tracker().membership().voters()) {
            if (voter == consensus.id()) {
                // The own vote, too, counts only when it is on disk.
                consensus.outbox().sendAfterAppend(new Message.VoteResponse(voter, voter, term, preVote, true));
            } else {
                var log = consensus.log();
                consensus
                        .outbox()
                        .send(new Message.VoteRequest(
                                voter,
                                consensus.id(),
                                term,
                                log.lastIndex(),
                                log.lastTerm(),
                                preVote,
                                kind == Kind.TRANSFER));
            }
        }
        return Outcome.ACCEPTED;
    }

    /**
     * Responds to a candidate of this term, or a pre-candidate of a later one. A learner votes too, because it may have
     * been promoted without knowing it yet.
     */
    Outcome answer(Message.VoteRequest request) {
        boolean votedForIt = consensus.vote() == request.from();
        boolean free = consensus.vote() == 0 && consensus.leader() == 0;
        boolean laterPreVote = request.preVote() && consensus.term() < request.term();
        boolean granted = (votedForIt || free || laterPreVote)
                && consensus.log().isUpToDate(request.lastIndex(), request.lastTerm());
        consensus
                .outbox()
                .sendAfterAppend(new Message.VoteResponse(
                        request.from(),
                        consensus.id(),
                        granted ? request.term() : consensus.term(),
                        request.preVote(),
                        granted));
        if (granted && !request.preVote()) {
            consensus.timers().restartElection();
            consensus.voteFor(request.from());
        } else if (free && !request.preVote()) {
            refusals = Math.min(refusals + 1, DECLINING_TIMEOUTS);
        }
        return Outcome.ACCEPTED;
    }

    /**
     * Returns whether this member may become leader: it needs a vote, and no pending snapshot that will replace its
     * state.
     */
    private boolean isPromotable() {
        return consensus.tracker().membership().isVoter(consensus.id())
                && !consensus.log().hasPendingSnapshot();
    }

    /**
     * Returns whether a committed membership change is not applied yet. Until then, this member would count votes in an
     * old membership.
     */
    private boolean hasUnappliedConfChange() {
        var log = consensus.log();
        // The changes in a snapshot are applied already.
        long next = Math.max(log.applied() + 1, log.firstIndex());
        if (next <= log.committed() && next < log.firstInMemory()) {
            // Unknown until they are applied.
            return true;
        }
        while (next <= log.committed()) {
            var page = log.entriesFrom(next, consensus.config().flow().maxMessageBytes());
            for (var entry : page) {
                if (entry.index() <= log.committed() && entry.type() != EntryType.NORMAL) {
                    return true;
                }
            }
            next += page.size();
        }
        return false;
    }
}
