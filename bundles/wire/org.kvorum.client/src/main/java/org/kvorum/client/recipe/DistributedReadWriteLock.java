// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.LockRequest;
import org.kvorum.api.client.Locks;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.spi.QueueLocks;
import org.kvorum.client.spi.QueueRule;

/**
 * A lock that many readers can hold together, or one writer. Requests are granted in order, so writers do not starve.
 * It is not reentrant, and a reader cannot upgrade. Go's {@code recipe.RWMutex} waits in the same queue, and an
 * exclusive lock of the same name counts as a writer. Thread-safe.
 *
 * <p>Waiting, losses and fencing are as for {@link Locks}. The {@linkplain HeldLock#revision() fencing token} of a
 * writer is higher than those of all earlier holders, and lower than those of all later ones.
 */
public final class DistributedReadWriteLock {
    /** Tells the console that the keys are not those of exclusive locks whose names end with "/read" and "/write". */
    private static final Bytes MARK = Bytes.utf8("read-write lock");

    private final Locks readers;
    private final Locks writers;
    private final LockRequest request;

    /**
     * Creates the object for a lock; makes no request.
     *
     * @param ttl how long the lock stays held after this process dies
     */
    public DistributedReadWriteLock(Client client, String name, Duration ttl) {
        this.readers = QueueLocks.of(client, QueueRule.READ);
        this.writers = QueueLocks.of(client, QueueRule.WRITE);
        this.request = LockRequest.of(name).ttl(ttl).value(MARK);
    }

    /** Waits for the earlier writers. */
    public CompletableFuture<HeldLock> readLock() {
        return readers.lock(request);
    }

    /** Waits for all earlier readers and writers. */
    public CompletableFuture<HeldLock> writeLock() {
        return writers.lock(request);
    }

    /** As {@link #readLock()}, for a limited time; see {@link Locks#tryLock(LockRequest, Duration)}. */
    public CompletableFuture<Optional<HeldLock>> tryReadLock(Duration wait) {
        return readers.tryLock(request, wait);
    }

    /** As {@link #writeLock()}, for a limited time; see {@link Locks#tryLock(LockRequest, Duration)}. */
    public CompletableFuture<Optional<HeldLock>> tryWriteLock(Duration wait) {
        return writers.tryLock(request, wait);
    }
}
