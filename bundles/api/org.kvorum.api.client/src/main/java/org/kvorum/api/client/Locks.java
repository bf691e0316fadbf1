// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Distributed exclusive locks, granted in the order of the requests. They follow etcd's recipe, so {@code etcdctl lock}
 * and {@code v3lockpb.Lock} wait in the same queue. Thread-safe.
 *
 * <p>A request leaves the queue when its caller abandons the future: by {@code cancel}, by {@code orTimeout}, or by a
 * {@code get} that times out or is interrupted. This also applies to the stages that depend on the future.
 */
@ProviderType
public interface Locks {
    /** Waits for the lock without a time limit. Fails if the lease is lost meanwhile. */
    CompletableFuture<HeldLock> lock(LockRequest request);

    /** Waits for the lock without a time limit; see {@link LockRequest#of(String)}. */
    default CompletableFuture<HeldLock> lock(String name) {
        return lock(LockRequest.of(name));
    }

    /**
     * Waits for the lock for a limited time. Completes with an empty result if the time has passed, also if no member
     * has responded; leaving the queue adds up to one second.
     *
     * @param wait the longest time to wait. A member gets at least one second to respond. With zero, the lock is
     *     acquired only if it is free, and the timeout of the client applies
     */
    CompletableFuture<Optional<HeldLock>> tryLock(LockRequest request, Duration wait);

    /** Waits for the lock for a limited time; see {@link #tryLock(LockRequest, Duration)}. */
    default CompletableFuture<Optional<HeldLock>> tryLock(String name, Duration wait) {
        return tryLock(LockRequest.of(name), wait);
    }
}
