// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.backup.Backup;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.BackupRange;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.command.RangeRequest;
import org.kvorum.concurrent.Futures;
import org.kvorum.server.auth.PermissionChecker;
import org.kvorum.server.runtime.FairExecutor;
import org.kvorum.server.runtime.Lifecycle;
import org.kvorum.server.times.RevisionClock;

/**
 * Reads historical data that the store does not have: the times of revisions, and keys in the backup. Thread-safe.
 *
 * @param largeReads returns the table of times, so that the apply loop does not encode it
 * @param backup {@code null} without a continuous backup
 */
public record HistoricalReads(
        Lifecycle lifecycle,
        PermissionChecker permissions,
        ReadBarrier barrier,
        FairExecutor largeReads,
        RevisionClock clock,
        @Nullable Backup backup) {
    private static final int PAGE_PAIRS_MAX = 1000;

    CompletableFuture<RevisionTimes> times() {
        return barrier.linearizable()
                .thenCompose(done -> clock.times())
                .thenApplyAsync(times -> times, task -> largeReads.execute(RevisionClock.class, task));
    }

    /** Returns the range for a page, with a limit that the member allows. */
    static RangeRequest pageOf(BackupRange request) {
        long limit = 0 < request.limit() ? Math.min(request.limit(), PAGE_PAIRS_MAX) : PAGE_PAIRS_MAX;
        var keys = request.keys();
        return new RangeRequest(keys.key(), keys.rangeEnd(), limit, 0, 0, 0, false, false, false, 0, 0, 0, 0);
    }

    CompletableFuture<RangeResult.Rows> range(RecoveryTarget recoveryTarget, RangeRequest page, Caller caller) {
        if (backup == null) {
            return RequestException.failed(ErrorCode.NO_BACKUP);
        }
        return lifecycle.track(backup.range(recoveryTarget, page)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(refusalOf(failure)))
                .thenApply(rows -> {
                    // The restore may have taken minutes.
                    Reads.require(permissions.check(page.touches(), permissions.renewed(caller)));
                    return rows;
                }));
    }

    private static Throwable refusalOf(Throwable failure) {
        return Futures.unwrap(failure) instanceof BackupException unreadable
                ? new RequestException(ErrorCode.BACKUP_UNREADABLE, String.valueOf(unreadable.getMessage()))
                : failure;
    }
}
