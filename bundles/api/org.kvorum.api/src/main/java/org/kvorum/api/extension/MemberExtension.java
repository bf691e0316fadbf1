// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.extension;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.BackupRange;
import org.kvorum.api.member.MemberCluster;
import org.kvorum.api.member.MemberKeys;
import org.kvorum.api.member.RepairApproval;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.command.RangeRequest;
import org.kvorum.raft.Entry;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A feature in the life cycle of one member. Each run of the member calls {@link #start}, {@link #applied} and
 * {@link #stop}. Thread-safe; a method must not block unless it says so.
 */
@ConsumerType
public interface MemberExtension {
    /**
     * Brings a member that is empty or corrupt to the point where it can start. Waits without a time limit while that
     * would not be safe, and ends when the member's loop is closed. Called only if the factory
     * {@linkplain MemberExtensionFactory#recovers recovers}, and never while the member runs.
     *
     * @return completes on that loop. Fails with an explanation if a recovery will never be possible
     */
    default CompletableFuture<RecoveryOutcome> recover(RecoveringMember member) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this extension recovers no member"));
    }

    /**
     * Checks the files of this extension before a start changes the data directory. Called only if the factory
     * {@linkplain MemberExtensionFactory#recovers recovers}. Blocks.
     *
     * @throws org.kvorum.api.member.StartException if they cannot be read, or have an unknown format
     */
    default void checkFiles() {}

    /** Called when the member has opened its data, before it takes part in Raft. May read small files. */
    void start(SupervisedMember member);

    /**
     * Receives a log entry that the state contains, if the factory {@linkplain MemberExtensionFactory#followsLog
     * follows the log}. Called on the apply loop, in order; before {@link #start} also for the applied entries that are
     * still in the log. The entries that a leader's snapshot replaces are left out.
     *
     * @param entry without data if the member has skipped it
     * @param revision the revision after the entry; 0 if that is not known
     */
    default void applied(Entry entry, long revision) {}

    /** Returns whether the member's data may be copied. If not, the member sends no snapshot to a follower. */
    default boolean isTrusted() {
        return true;
    }

    /** Returns the status of this type; empty if this extension has none. Cheap. */
    default <T> Optional<T> status(Class<T> type) {
        return Optional.empty();
    }

    /**
     * Returns the state of the recovery for other members, also while the member runs. Called only if the factory
     * {@linkplain MemberExtensionFactory#recovers recovers}.
     */
    default CompletableFuture<RepairReport> report() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this extension recovers no member"));
    }

    /**
     * Serves {@link MemberCluster#approveRepair}, after the admission. Called only if the factory
     * {@linkplain MemberExtensionFactory#recovers recovers}.
     */
    default CompletableFuture<?> approve(RepairApproval approval) {
        return RequestException.failed(ErrorCode.STALE_APPROVAL);
    }

    /**
     * Serves {@link MemberKeys#rangeBackup}, after the admission.
     *
     * @param page the keys and the limit that the member allows, with the revision 0
     * @param times when the member has seen each revision
     * @return empty if this extension keeps no history. Fails with a {@link RequestException}
     */
    default Optional<CompletableFuture<RangeResult.Rows>> rangeHistory(
            BackupRange request, RangeRequest page, RevisionTimes times) {
        return Optional.empty();
    }

    /**
     * Called after the apply loop has stopped, and before the store is closed; also after a failed start, even without
     * {@link #start}, and possibly twice. May block.
     */
    default void stop() {}
}
