// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.backup.Timeline;
import org.kvorum.api.backup.TimelineLister;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Tracer;
import org.kvorum.raft.Entry;
import org.kvorum.raft.RaftStatus;
import org.osgi.annotation.versioning.ProviderType;

/**
 * What a member reports to the operators and tools that inspect it.
 *
 * <p>The rules of {@link KvorumMember} for threads, failures and the admission apply.
 */
@ProviderType
public interface MemberDiagnostics {
    /** Returns the metrics of the member, for recording. Always the same object, even if the registry is replaced. */
    Metrics metrics();

    /** Returns the tracer of the member; {@code null} while it has none. Cheap. */
    @Nullable
    Tracer tracer();

    /**
     * Returns the {@linkplain Inspection#forPeers status and build} of all members that respond within a second, by ID,
     * this one included. For an etcd member, it is {@link Inspection#ETCD}.
     */
    CompletableFuture<Map<Long, Inspection>> statuses();

    /** Returns the status of this type that an extension reports; empty if none does. Cheap. */
    <T> Optional<T> extensionStatus(Class<T> type);

    /** Returns what this member knows about the repairs in the cluster. */
    default RepairStatus repairs() {
        return extensionStatus(RepairStatus.class).orElse(RepairStatus.DISABLED);
    }

    /** Returns what this member knows about the continuous backup. Cheap. */
    default BackupStatus backup() {
        return extensionStatus(BackupStatus.class).orElse(BackupStatus.OFF);
    }

    /**
     * Lists the timelines in the target of the continuous backup, oldest first; none without a backup. May take
     * minutes, because it waits for a running restore or verification. Fails with
     * {@link org.kvorum.api.backup.BackupException}.
     */
    default CompletableFuture<List<Timeline>> backupTimelines() {
        return extensionStatus(TimelineLister.class)
                .map(TimelineLister::timelines)
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()));
    }

    /** Returns whether this member has a working connection to another one. Cheap. */
    boolean isConnected(long id);

    /** Returns this member's view of the cluster. It has no reports while the Raft loop is stalled. Cheap. */
    ClusterHealth health();

    /** Returns the event log. */
    EventLog eventLog();

    /** Returns the counts of requests by user and by prefix. Not every client may see these names. */
    List<Usage> usage();

    /** Returns the last measurement of the space that this member has for its data. Cheap. */
    SpaceStatus space();

    /** Returns the state of this member's Raft node; on the leader it includes the progress of every other member. */
    CompletableFuture<RaftStatus> raft();

    /**
     * Returns entries of this member's log that are still in memory.
     *
     * @param fromIndex the first index; if it is no longer in the log, the result starts with the first entry that is
     * @param countMax the maximum number of entries
     */
    CompletableFuture<List<Entry>> raftLog(long fromIndex, int countMax, Caller caller);
}
