// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.repair;

import java.util.concurrent.CompletableFuture;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairStatus;
import org.osgi.annotation.versioning.ProviderType;

/** The repair of one member. At any time, it either recovers the member or supervises it. Thread-safe. */
@ProviderType
public interface Repair {
    /**
     * Brings a member that is empty or corrupt to the point where it can start. Waits without a time limit while that
     * would not be safe. Ends when the member's loop is closed.
     *
     * @return completes on that loop. Fails with an explanation if no repair will ever be possible
     */
    CompletableFuture<RecoveryOutcome> recover(RecoveringMember member);

    /** Supervises a running member, until its loop is closed. */
    void supervise(SupervisedMember member);

    /** Returns what this member reports to its peers now. Never blocks. */
    CompletableFuture<RepairReport> report();

    /** Returns what is known about the repairs in the cluster. Never blocks. */
    RepairStatus status();

    /**
     * Returns whether the running member may send its data to others: it has compared it with theirs since its start,
     * and no mismatch is unresolved; or it is the only member. A copy of wrong data would outvote the right one. Never
     * blocks.
     */
    boolean isTrusted();
}
