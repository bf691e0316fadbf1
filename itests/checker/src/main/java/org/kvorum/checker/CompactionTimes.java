// SPDX-License-Identifier: Apache-2.0
package org.kvorum.checker;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.checker.history.History;
import org.kvorum.checker.history.Operation;
import org.kvorum.checker.history.Outcome;
import org.kvorum.checker.history.Request;

/**
 * Checks reads of old revisions against compactions. The compacted revision is a separate object, a number that only
 * grows, so it can be checked independently of the keys. Assumes that only clients of the history compact.
 */
final class CompactionTimes {
    private record Compaction(long revision, long invokedAt, long respondedAt) {}

    private final List<Compaction> compactions = new ArrayList<>();

    CompactionTimes(History history) {
        for (Operation operation : history.operations()) {
            if (operation.request() instanceof Request.Compact compact
                    && !(operation.outcome() instanceof Outcome.Refused)) {
                compactions.add(new Compaction(compact.revision(), operation.invokedAt(), operation.respondedAt()));
            }
        }
    }

    /** Returns whether a compaction may have removed this revision by then. */
    boolean mayForget(long revision, long at) {
        return compactions.stream().anyMatch(c -> c.revision > revision && c.invokedAt <= at);
    }

    /** Returns the problem with the operation, or null. */
    @Nullable
    String objection(Operation operation, TimeBounds times) {
        if (!(operation.request() instanceof Request.Range range) || range.revision() == 0) {
            return null;
        }
        long revision = range.revision();
        if (operation.outcome() instanceof Outcome.Refused refused) {
            if (refused.reason() == Outcome.Reason.COMPACTED && !mayForget(revision, operation.respondedAt())) {
                return "operation " + operation.id() + " got the response that revision " + revision
                        + " is compacted, but no compaction reached it";
            }
            if (refused.reason() == Outcome.Reason.FUTURE_REVISION
                    && !range.serializable()
                    && times.seenAt(revision) < operation.invokedAt()) {
                return "operation " + operation.id() + " got the response that revision " + revision
                        + " lies in the future, but " + times.seenBy(revision);
            }
        } else if (operation.outcome() instanceof Outcome.Done && !range.serializable()) {
            for (Compaction compaction : compactions) {
                if (compaction.revision > revision && compaction.respondedAt < operation.invokedAt()) {
                    return "operation " + operation.id() + " read revision " + revision + " after the compaction at "
                            + compaction.revision;
                }
            }
        }
        return null;
    }
}
