// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.backup;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.BackupStatus;
import org.kvorum.command.RangeRequest;
import org.kvorum.raft.Entry;
import org.osgi.annotation.versioning.ProviderType;

/** The continuous backup of one running member. Thread-safe, except where a method names its loop. */
@ProviderType
public interface Backup extends AutoCloseable {
    /** Starts the backup on its own event loops. */
    void start(BackupSource source);

    /**
     * Records a log entry that the state contains. Called on the apply loop, in order; before {@link #start} also for
     * the entries that are still in the log. Never waits. If entries are left out, the log cannot be continued.
     *
     * @param entry without data if the member has skipped it
     * @param revision the revision after the entry; 0 if that is not known
     */
    void applied(Entry entry, long revision);

    /** Returns what this member knows of the backup. Cheap. */
    BackupStatus status();

    /**
     * Lists the target, like {@link BackupRepository#timelines}. Waits for a running restore or verification. Fails
     * with {@link BackupException}.
     */
    CompletableFuture<List<Timeline>> timelines();

    /**
     * Reads keys as they were at a point in time. Restores that state in a temporary directory first, and keeps it for
     * some minutes, for further calls. Checks no permission.
     *
     * @param request with the revision 0
     * @return the first rows, a few megabytes at most and all in memory; their revision is that of the point in time.
     *     Fails with {@link BackupException}, also while too many such calls wait
     */
    CompletableFuture<RangeResult.Rows> range(RecoveryTarget recoveryTarget, RangeRequest request);

    /**
     * Writes the last entries if that is quick, and stops. Call it after the apply loop has stopped, and before the
     * store is closed. Blocks.
     */
    @Override
    void close();
}
