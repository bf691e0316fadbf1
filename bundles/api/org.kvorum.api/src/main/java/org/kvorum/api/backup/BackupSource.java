// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.backup;

import java.util.concurrent.CompletableFuture;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.snapshot.SnapshotContent;
import org.osgi.annotation.versioning.ProviderType;

/** A running member, with the internal operations that its backup needs. Thread-safe; nothing blocks. */
@ProviderType
public interface BackupSource {
    /** Returns the member. */
    KvorumMember member();

    /** Returns whether the member's data may be copied: no corruption is known or suspected. */
    boolean isTrusted();

    /** Returns whether a defragmentation runs. It waits for each open {@link #snapshot}. */
    boolean isDefragmenting();

    /** Returns whether a member with this id was removed from the cluster. */
    boolean isRemoved(long memberId);

    /**
     * Returns a snapshot of the database; the caller must close it.
     *
     * @param onCapture runs on the apply loop, when the state is exactly that of the snapshot
     */
    CompletableFuture<SnapshotContent> snapshot(Runnable onCapture);
}
