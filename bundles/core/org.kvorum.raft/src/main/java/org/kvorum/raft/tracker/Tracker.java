// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft.tracker;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.raft.quorum.Majority;
import org.kvorum.raft.quorum.RaftMembership;
import org.kvorum.raft.quorum.VoteResult;

/** The current membership, with the progress and the vote of each member. */
public final class Tracker {
    private final Supplier<Inflights> windows;
    private final TreeMap<Long, Progress> progress = new TreeMap<>();
    private final Map<Long, Boolean> votes = new TreeMap<>();

    private RaftMembership membership = RaftMembership.EMPTY;
    private Majority quorum = membership.quorum();

    /** Creates a tracker without members; {@code windows} creates an empty window for each member. */
    public Tracker(Supplier<Inflights> windows) {
        this.windows = windows;
    }

    /** Changes the membership. New members start in PROBE at {@code next}; the others keep their progress. */
    public void switchTo(RaftMembership newMembership, long next) {
        membership = newMembership;
        quorum = newMembership.quorum();
        var members = newMembership.members();
        progress.keySet().retainAll(members);
        for (long id : members) {
            boolean learner = newMembership.learners().contains(id);
            var known = progress.get(id);
            if (known == null) {
                var added = new Progress(next, learner, windows.get());
                // A new member has had no time to respond; the next quorum check must not count it as dead.
                added.setRecentlyActive(true);
                progress.put(id, added);
            } else if (known.isLearner() != learner) {
                progress.put(id, known.withLearner(learner));
            }
        }
    }

    /** Resets the progress and the votes of all members, at the start of a term. */
    public void reset(long next) {
        progress.replaceAll((id, old) -> new Progress(next, old.isLearner(), windows.get()));
        votes.clear();
    }

    /** Removes all votes. */
    public void resetVotes() {
        votes.clear();
    }

    /** Records a vote; only the first one of each member counts. */
    public void recordVote(long id, boolean granted) {
        votes.putIfAbsent(id, granted);
    }

    /** Returns whether the member has voted. */
    public boolean hasVoteOf(long id) {
        return votes.containsKey(id);
    }

    /** Returns the result of the votes. */
    public VoteResult voteResult() {
        return quorum.result(votes);
    }

    /** Returns the highest index that a quorum has. */
    public long committed() {
        return quorum.committed(id -> {
            var member = progress.get(id);
            return member == null ? 0 : member.match();
        });
    }

    /** Returns whether a quorum has responded since the last check. */
    public boolean isQuorumActive() {
        return quorum.isReachedBy(id -> {
            var member = progress.get(id);
            return member != null && member.isRecentlyActive();
        });
    }

    /** Returns the current membership. */
    public RaftMembership membership() {
        return membership;
    }

    /** Returns the quorum rules of the current membership. */
    public Majority quorum() {
        return quorum;
    }

    /** Returns the member's progress, or {@code null} if it is not a member. */
    public @Nullable Progress progress(long id) {
        return progress.get(id);
    }

    /** Returns the members' ids, in ascending order. */
    public Collection<Long> ids() {
        return Collections.unmodifiableSet(progress.keySet());
    }
}
