// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.RequestException;
import org.kvorum.server.log.ConsensusLoop;
import org.kvorum.server.log.ReadIndexes;
import org.kvorum.server.runtime.Lifecycle;

/**
 * Lets a linearizable read wait until this member has applied all entries that were committed when the read arrived.
 * Thread-safe.
 */
public record ReadBarrier(
        ConsensusLoop consensus, ReadIndexes readIndexes, LongSupplier appliedIndex, Lifecycle lifecycle) {
    /** Completes when all entries that were committed at the time of the call are applied here. */
    public CompletableFuture<Void> linearizable() {
        if (lifecycle.isStopped()) {
            return RequestException.failed(ErrorCode.STOPPED);
        }
        return isOpen() ? CompletableFuture.completedFuture(null) : lifecycle.track(readIndexes.read());
    }

    /**
     * Like {@link #linearizable}, but does not wait long for entries that revoke no lease. So a slow applier does not
     * delay renewals.
     */
    public CompletableFuture<Void> leasesCurrent() {
        return lifecycle.isStopped() || isOpen() ? linearizable() : lifecycle.track(readIndexes.readLeases());
    }

    /**
     * Returns whether a linearizable read needs no waiting. Other members acknowledge writes, too, so all that is
     * committed must be applied here.
     */
    boolean isOpen() {
        var view = consensus.view();
        return view.decidesAlone() && view.commit() <= appliedIndex.getAsLong();
    }
}
