// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.backup.format.Anchor;
import org.kvorum.backup.format.TimelineName;

/**
 * Compares the end of a timeline with the log of this member. Two logs with the same {@link Anchor} are equal up to it,
 * so a member continues only its own history, also after a restore, and also beside etcd members. Log loop.
 */
final class LogMatcher {
    enum Match {
        SAME,
        DIFFERENT,
        /** The member has not applied that entry yet. */
        AHEAD,
        /** The member no longer has that entry. */
        GONE
    }

    /** A linearizable read that began after a timeline was seen to have this index. */
    private record CatchUp(long index, CompletableFuture<Void> read) {}

    private final KvorumMember member;
    private final Backlog backlog;
    private final Predicate<Anchor> lost;
    private final Map<String, CatchUp> catchUps = new HashMap<>();

    /** @param lost whether an entry from before the backlog is known to be another history's */
    LogMatcher(KvorumMember member, Backlog backlog, Predicate<Anchor> lost) {
        this.lost = lost;
        this.member = member;
        this.backlog = backlog;
    }

    Match of(TimelineName timeline, Anchor head) {
        var catchUp = catchUps.get(timeline.id());
        boolean done = catchUp != null && catchUp.read.isDone();
        long applied = member.status().appliedIndex();
        if (catchUp != null && done && !catchUp.read.isCompletedExceptionally() && applied < catchUp.index) {
            // Chunks have only committed entries, and this member has all that its own cluster had committed.
            return Match.DIFFERENT;
        }
        if (applied < head.index()) {
            if (catchUp == null || done) {
                catchUps.put(timeline.id(), new CatchUp(head.index(), member.linearizableRead()));
            }
            return Match.AHEAD;
        }
        var own = backlog.from(head.index(), 0);
        if (own.isEmpty()) {
            return lost.test(head) ? Match.DIFFERENT : Match.GONE;
        }
        return Anchor.of(own.get(0).entry()).equals(head) ? Match.SAME : Match.DIFFERENT;
    }
}
