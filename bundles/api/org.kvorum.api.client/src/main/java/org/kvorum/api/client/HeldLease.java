// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/** A lease that is renewed until it is closed. Thread-safe. */
@ProviderType
public interface HeldLease extends AutoCloseable {
    /** Returns the id, for attaching keys. */
    long id();

    /** Returns the granted TTL: if this process dies, the keys are deleted after this time. */
    Duration ttl();

    /**
     * Returns a future that completes when the lease is lost: another client revoked it, renewals failed for so long
     * that it may have expired, or the cluster was restored. It is not renewed afterwards. Never completes if the lease
     * is closed first. Each call returns a future whose stages get their own thread, so no blocked listener delays
     * them.
     */
    CompletableFuture<Void> lost();

    /**
     * Returns whether the lease is neither lost nor released. This reads the clock, so after a process pause, such as a
     * long garbage collection, it is {@code false} even before {@link #lost()} completes.
     */
    boolean isHeld();

    /**
     * Stops renewing and revokes the lease; completes when its keys are deleted. If the future fails because no member
     * responds, the client keeps trying in the background for the TTL.
     */
    CompletableFuture<Void> release();

    /** As {@link #release()}, without waiting for it. */
    @Override
    default void close() {
        var _ = release();
    }
}
