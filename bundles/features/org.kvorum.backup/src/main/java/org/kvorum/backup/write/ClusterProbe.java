// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.kvorum.concurrent.EventLoop;

/**
 * Confirms by linearizable reads that the {@link Backlog} has all writes of the cluster. Otherwise, a member that is
 * cut off could not be told from a member of an idle cluster.
 *
 * @param loop never calls the target
 */
record ClusterProbe(BackupContext context, EventLoop loop) {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** Probes until the loop is closed. A failure shows as {@link Backlog#unconfirmedNanos}. */
    void run() {
        var member = context.member();
        long begun = context.nanos();
        if (member.leader() == 0) {
            loop.schedule(INTERVAL, this::run);
            return;
        }
        var _ = member.linearizableRead()
                .thenComposeAsync(read -> endOfLog(), loop)
                .thenRun(() -> context.backlog().confirm(begun))
                .whenCompleteAsync((done, failure) -> loop.schedule(INTERVAL, this::run), loop);
    }

    /** The writes in a leader's snapshot are not in the backlog. Only a later entry gets them into the backup. */
    private CompletableFuture<?> endOfLog() {
        return context.backlog().tip(context.member().status().appliedIndex()).isPresent()
                ? CompletableFuture.completedFuture(null)
                : context.proposeNoOp();
    }
}
