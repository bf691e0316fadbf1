// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.command.AlarmRequest;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Maintenance operations: alarms, backups, the storage engine, leadership and downgrades.
 *
 * <p>The rules of {@link KvorumMember} for threads, failures and the admission apply.
 */
@ProviderType
public interface MemberMaintenance {
    /** Returns all alarms, or those of one kind. */
    List<AlarmRequest> alarms(int kind);

    /** Reclaims free space in this member's store. */
    CompletableFuture<Void> defragment(Caller caller);

    /**
     * Returns a snapshot of the whole database in etcd's file format, without the digest at the end of a backup. The
     * caller must close it. Reading it blocks, and fails after a pause of more than a minute.
     */
    CompletableFuture<SnapshotContent> snapshot(Caller caller);

    /** Returns the storage engine in use, and the progress of a switch to another one. */
    StorageState storage();

    /**
     * Copies the data of this member to another storage engine while it serves clients. Completes when the new engine
     * is in use and durable; the old store is then being deleted. If it fails with {@link EngineSwitchException}, the
     * member keeps its current engine.
     *
     * @param engine the new engine, one of {@link StorageState#engines()}
     */
    CompletableFuture<Void> switchEngine(String engine, Caller caller);

    /** Transfers leadership to another voter; completes when that member is the leader. Works only on the leader. */
    CompletableFuture<Void> moveLeader(long transferee, Caller caller);

    /** Checks, starts or cancels a downgrade of the cluster; completes with the cluster version. */
    CompletableFuture<String> downgrade(DowngradeAction action, String version, Caller caller);

    /** Returns the target version of a running downgrade, as in {@code 3.6.0}; empty if there is none. */
    String downgradeTarget();
}
