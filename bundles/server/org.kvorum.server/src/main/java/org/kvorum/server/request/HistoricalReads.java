// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.BackupRange;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.command.RangeRequest;
import org.kvorum.server.auth.PermissionChecker;
import org.kvorum.server.runtime.Extensions;
import org.kvorum.server.runtime.FairExecutor;
import org.kvorum.server.runtime.Lifecycle;
import org.kvorum.server.times.RevisionClock;

/**
 * Reads historical data that the store does not have: the times of revisions, and keys in the backup. Thread-safe.
 *
 * @param largeReads returns the table of times, so that the apply loop does not encode it
 */
public record HistoricalReads(
        Lifecycle lifecycle,
        PermissionChecker permissions,
        ReadBarrier barrier,
        FairExecutor largeReads,
        RevisionClock clock,
        Extensions extensions) {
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

    CompletableFuture<RangeResult.Rows> range(BackupRange request, RangeRequest page, Caller caller) {
        var reading = clock.times()
                .thenCompose(times -> extensions
                        .first(each -> each.rangeHistory(request, page, times))
                        .orElseGet(() -> RequestException.failed(ErrorCode.NO_BACKUP)));
        return lifecycle.track(reading.thenApply(rows -> {
            // The restore may have taken minutes.
            Reads.require(permissions.auth().checkRoot(permissions.renewed(caller)));
            return rows;
        }));
    }
}
