// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.history;

import java.time.Instant;
import java.util.function.Consumer;
import org.kvorum.admin.AdminException;
import org.kvorum.admin.history.KeysAt.Source;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.member.RevisionTimes;

/**
 * Finds the revision of a time for an undo. It fails if it cannot determine which keys existed at that time.
 *
 * @param say prints a sentence
 */
record TimeSearch(HistoryReader past, RevisionTimes times, Consumer<String> say) {
    /** Returns the keys at the time. */
    KeysAt keysAt(Instant time) {
        if (times.spans().isEmpty()) {
            throw new AdminException(
                    "this server does not record revision timestamps; use --to-revision, and 'history KEY' to"
                            + " find the revision");
        }
        var bounds = times.at(time);
        long certain = bounds.certain();
        boolean unique = certain != 0 && (certain == bounds.possible() || areEqual(certain, bounds.possible()));
        if (unique && !times.isInGap(time)) {
            return past.at(certain, Source.EITHER);
        }
        past.announceBackup("The member does not know the exact revision at " + time + ".");
        long backedUp = inBackup(time, certain != 0);
        if (backedUp != 0) {
            return certain < backedUp ? past.at(backedUp, Source.BACKUP) : past.at(certain, Source.EITHER);
        }
        if (unique) {
            throw new AdminException("this member has no record of " + time
                    + ": it was stopped or cut off, crashed later, or its data was rolled back. Try another member."
                    + " If the cluster has lost no writes since then, use --to-revision " + certain
                    + "; otherwise recover them with 'kvorumutl restore'");
        }
        throw new AdminException(
                certain == 0
                        ? "this member has no revision timestamp as old as " + time
                                + ", and no backup (--backup-to); its timestamps start at "
                                + times.spans().get(0).to() + "; try another member, or use --to-revision"
                        : "the time is ambiguous: revisions " + (certain + 1) + " to " + bounds.possible()
                                + " may be older or newer than " + time
                                + "; try another member, or inspect their changes with 'diff " + certain + " "
                                + bounds.possible() + "' and use --to-revision");
    }

    /** Returns whether the member's history shows that the keys are the same at two revisions. */
    private boolean areEqual(long first, long second) {
        return !past.isCompacted(first)
                && Differences.between(
                                past.at(first, Source.HISTORY).iterator(),
                                past.at(second, Source.HISTORY).iterator())
                        .findFirst()
                        .isEmpty();
    }

    /**
     * Returns the revision of a time in the backup, which has the time of each entry; 0 if there is no backup.
     *
     * @param optional whether the caller has a better error if the backup cannot be read
     */
    private long inBackup(Instant time, boolean optional) {
        // The backup truncates its times to milliseconds, so an entry in the same one may be later.
        var recoveryTarget = new RecoveryTarget.Time(time.minusMillis(1));
        try {
            return past.inBackup(recoveryTarget, past.firstKey(), 1)
                    .map(page -> page.getHeader().getRevision())
                    .orElse(0L);
        } catch (KvorumException refusal) {
            if (refusal.code() == ErrorCode.PERMISSION_DENIED) {
                say.accept("The backup cannot be used (reading it needs the root role).");
                return 0;
            }
            if (!optional || refusal.code() != ErrorCode.BACKUP_UNREADABLE) {
                throw refusal;
            }
            say.accept("The backup cannot be used (" + refusal.getMessage() + ").");
            return 0;
        }
    }
}
