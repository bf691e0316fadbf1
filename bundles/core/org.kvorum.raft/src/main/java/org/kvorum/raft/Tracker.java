// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.Collection;
import java.util.Collections;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The current membership, with the progress of each member.
 *
 * <p>The design follows the progress tracking of etcd-io/raft.
 */
final class Tracker {
    private final Supplier<Inflights> windows;
    private final TreeMap<Long, Progress> progress = new TreeMap<>();
    private ConfState membership = ConfState.EMPTY;
    private Majority quorum = new Majority(membership.voters());

    /** Creates a tracker without members; {@code windows} creates an empty window for each member. */
    Tracker(Supplier<Inflights> windows) {
        this.windows = windows;
    }

    /** Changes the membership. New members start in PROBE at {@code next}; the others keep their progress. */
    void switchTo(ConfState newMembership, long next) {
        membership = newMembership;
        quorum = new Majority(newMembership.voters());
        var members = new TreeSet<>(newMembership.voters());
        members.addAll(newMembership.learners());
        progress.keySet().retainAll(members);
        for (long id : members) {
            if (!progress.containsKey(id)) {
                var added = new Progress(next, windows.get());
                // A new member has had no time to respond; the next quorum check must not count it as dead.
                added.setRecentlyActive(true);
                progress.put(id, added);
            }
        }
    }

    /** Resets the progress of all members, at the start of a term. */
    void reset(long next) {
        progress.replaceAll((id, old) -> new Progress(next, windows.get()));
    }

    /** Returns the highest index that a quorum has. */
    long committed() {
        return quorum.committed(id -> {
            var member = progress.get(id);
            return member == null ? 0 : member.match();
        });
    }

    /** Returns whether a quorum has responded to the leader since the last check, and starts the next period. */
    boolean checkQuorum(long leader) {
        boolean active = quorum.isReachedBy(id -> {
            var member = progress.get(id);
            return id == leader || (member != null && member.isRecentlyActive());
        });
        progress.forEach((id, member) -> member.setRecentlyActive(id == leader));
        return active;
    }

    /** Returns the current membership. */
    ConfState membership() {
        return membership;
    }

    /** Returns the quorum rules of the current membership. */
    Majority quorum() {
        return quorum;
    }

    /** Returns the member's progress, or {@code null} if it is not a member. */
    @Nullable
    Progress progress(long id) {
        return progress.get(id);
    }

    /** Returns the members' ids, in ascending order. */
    Collection<Long> ids() {
        return Collections.unmodifiableSet(progress.keySet());
    }
}
