// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.LockRequest;
import org.kvorum.api.client.Locks;
import org.kvorum.client.spi.QueueLocks;
import org.kvorum.client.spi.QueueRule;

/**
 * A lock that a limited number of holders can have together. Permits are granted in the order of the requests; close
 * one to release it. Thread-safe.
 *
 * <p>Waiting and losses are as for {@link Locks}. Guard writes with {@link HeldLock#condition()}. Each permit has its
 * own {@linkplain HeldLock#revision() revision}, but several are valid at a time, so another system must not reject the
 * lower ones.
 */
public final class DistributedSemaphore {
    private final Locks locks;
    private final LockRequest request;

    /**
     * Creates the object for a semaphore; makes no request.
     *
     * @param permits the number of holders. It is not stored: if clients differ, the highest number is the limit
     * @param ttl how long a permit stays held after this process dies
     */
    public DistributedSemaphore(Client client, String name, int permits, Duration ttl) {
        if (permits < 1) {
            throw new IllegalArgumentException("a semaphore needs at least one permit, not " + permits);
        }
        this.locks = QueueLocks.of(client, new QueueRule("", permits));
        this.request = LockRequest.of(name).ttl(ttl);
    }

    /** Waits for a permit. */
    public CompletableFuture<HeldLock> acquire() {
        return locks.lock(request);
    }

    /** Waits for a permit for a limited time; see {@link Locks#tryLock(LockRequest, Duration)}. */
    public CompletableFuture<Optional<HeldLock>> tryAcquire(Duration wait) {
        return locks.tryLock(request, wait);
    }
}
