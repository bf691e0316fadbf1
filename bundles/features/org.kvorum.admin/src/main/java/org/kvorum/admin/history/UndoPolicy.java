// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.history;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.kvorum.admin.history.UndoStep.Action;

/**
 * Decides what an undo does with a key that differs.
 *
 * @param onlyDeleted whether to leave alone all keys that exist now
 * @param withoutLease whether to write a key whose lease is gone, without one
 * @param unchangedSince a key that was written after this revision is a conflict
 * @param deletedSince returns whether a key may have been deleted after that revision, which is a conflict too
 * @param leaseLives returns whether a lease still exists
 */
record UndoPolicy(
        boolean onlyDeleted,
        boolean withoutLease,
        long unchangedSince,
        Predicate<ByteString> deletedSince,
        LongPredicate leaseLives) {
    /** Returns the step for a difference from the old state to the current one; empty if there is nothing to do. */
    Optional<UndoStep> stepFor(Difference difference) {
        return wanted(difference)
                .map(step -> step.writes() && hasChanged(step)
                        ? new UndoStep(Action.CONFLICT, difference, step.lease())
                        : step);
    }

    private boolean hasChanged(UndoStep step) {
        return step.action() == Action.RESTORE ? deletedSince.test(step.key()) : unchangedSince < step.shownRevision();
    }

    private Optional<UndoStep> wanted(Difference difference) {
        var old = difference.first();
        var current = difference.second();
        if (onlyDeleted && current != null) {
            return Optional.empty();
        }
        if (old == null) {
            return Optional.of(new UndoStep(Action.DELETE, difference, 0));
        }
        var write = current == null ? Action.RESTORE : Action.REVERT;
        if (old.getLease() == 0 || leaseLives.test(old.getLease())) {
            return Optional.of(new UndoStep(write, difference, old.getLease()));
        }
        if (current != null && current.getValue().equals(old.getValue())) {
            // Its owner has written it again with a new lease, or an earlier undo without one.
            return Optional.empty();
        }
        return Optional.of(new UndoStep(withoutLease ? write : Action.SKIP, difference, 0));
    }
}
