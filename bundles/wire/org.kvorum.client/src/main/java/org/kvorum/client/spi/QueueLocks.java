// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.Leases;
import org.kvorum.api.client.Locks;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.Futures;

/** Locks in a {@link LockQueue}. */
final class QueueLocks implements Locks {
    private final Leases leases;
    private final Contenders contenders;

    QueueLocks(Leases leases, Contenders contenders) {
        this.leases = leases;
        this.contenders = contenders;
    }

    @Override
    public CompletableFuture<HeldLock> lock(Bytes name, Bytes value, Duration ttl) {
        var result = new CompletableFuture<HeldLock>();
        var unused = leases.hold(ttl).whenComplete((lease, failure) -> {
            if (failure != null) {
                result.completeExceptionally(Futures.unwrap(failure));
            } else {
                new LockAttempt(contenders, name, lease, true, result).start(value);
            }
        });
        return result;
    }

    @Override
    public CompletableFuture<HeldLock> lock(Bytes name, HeldLease lease) {
        var result = new CompletableFuture<HeldLock>();
        new LockAttempt(contenders, name, lease, false, result).start(Bytes.EMPTY);
        return result;
    }

    @Override
    public CompletableFuture<Optional<HeldLock>> tryLock(Bytes name, Duration ttl) {
        var result = new CompletableFuture<Optional<HeldLock>>();
        var unused = leases.hold(ttl).thenCompose(lease -> tryLock(name, lease)).whenComplete((lock, failure) -> {
            if (failure != null) {
                result.completeExceptionally(Futures.unwrap(failure));
            } else if (!result.complete(lock)) {
                lock.ifPresent(HeldLock::close);
            }
        });
        return result;
    }

    private CompletableFuture<Optional<HeldLock>> tryLock(Bytes name, HeldLease lease) {
        return contenders
                .enter(name, lease, Bytes.EMPTY)
                .thenCompose(contender -> contender.first()
                        ? CompletableFuture.completedFuture(
                                Optional.<HeldLock>of(OwnedLock.of(contenders, contender, lease, true)))
                        : lease.release().thenApply(released -> Optional.<HeldLock>empty()))
                .whenComplete((lock, failure) -> {
                    if (failure != null) {
                        lease.close();
                    }
                });
    }
}
