// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.extension;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.member.StepProgress;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.concurrent.EventLoop;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A running member, with the operations that a {@link MemberExtension} needs and clients do not have. Thread-safe;
 * nothing blocks unless it says so.
 */
@ProviderType
public interface SupervisedMember {
    /** Returns the member. */
    KvorumMember member();

    /** Returns the store, for reads that bypass the admission. Never use it on behalf of a client. */
    KvStore store();

    /**
     * Returns the extension's own loop. The first call creates it, and must be made in {@link MemberExtension#start}.
     * Its tasks may block. It is closed first when the member stops.
     */
    EventLoop loop();

    /** Returns the client for the peer ports of the other members. */
    PeerClient peers();

    /** Returns the progress of the snapshot that is arriving, and why the last one could not be saved. Cheap. */
    StepProgress incomingSnapshot();

    /** Returns the applied membership, to read it. */
    Membership membership();

    /** Returns the directories with quarantined data that only an operator deletes. Blocks. */
    List<Path> quarantined() throws IOException;

    /** Returns the corruption that the member has found. */
    Optional<Corruption> corruption();

    /**
     * Declares the store corrupt, because it differs from that of a quorum. The member then serves no data, also after
     * a restart. Blocks.
     */
    void differs(String finding);

    /** Proposes to make this learner a voter; completes when that is applied here. */
    CompletableFuture<?> promote();

    /** Stops the member with a {@link RestartException}. */
    void restart(Corruption corruption);

    /** Returns whether the member's data may be copied: it has no fault, and every extension trusts it. */
    boolean isTrusted();

    /** Returns whether a defragmentation runs. It waits for each open {@link #snapshot}. */
    boolean isDefragmenting();

    /** Returns whether a member with this ID was removed from the cluster. */
    boolean isRemoved(long memberId);

    /**
     * Returns a snapshot of the database; the caller must close it.
     *
     * @param onCapture runs on the apply loop, when the state is exactly that of the snapshot
     */
    CompletableFuture<SnapshotContent> snapshot(Runnable onCapture);
}
