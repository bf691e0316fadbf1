// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Distributed exclusive locks, granted in the order of the requests. They follow etcd's recipe, so {@code etcdctl lock}
 * and {@code v3lockpb.Lock} wait in the same queue. Cancelling an incomplete future leaves the queue. Thread-safe.
 */
@ProviderType
public interface Locks {
    /**
     * Waits for the lock.
     *
     * @param ttl the TTL of the lock's lease: how long the lock stays held after this process dies
     */
    default CompletableFuture<HeldLock> lock(Bytes name, Duration ttl) {
        return lock(name, Bytes.EMPTY, ttl);
    }

    /**
     * Waits for the lock, with a value in its key. Others can read it to learn who holds the lock, as in an election.
     */
    CompletableFuture<HeldLock> lock(Bytes name, Bytes value, Duration ttl);

    /** Waits for the lock. */
    default CompletableFuture<HeldLock> lock(String name, Duration ttl) {
        return lock(Bytes.utf8(name), ttl);
    }

    /**
     * Waits for the lock with an existing lease, which stays open when the lock is released. A lease has one place in
     * the queue: if it already holds the lock, this completes immediately.
     */
    CompletableFuture<HeldLock> lock(Bytes name, HeldLease lease);

    /** Acquires the lock only if no other client holds it or waits for it. */
    CompletableFuture<Optional<HeldLock>> tryLock(Bytes name, Duration ttl);

    /** Acquires the lock only if no other client holds it or waits for it. */
    default CompletableFuture<Optional<HeldLock>> tryLock(String name, Duration ttl) {
        return tryLock(Bytes.utf8(name), ttl);
    }
}
