// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.LockRequest;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.Futures;

/**
 * One attempt to get a lock. Attempts on one lease share a key: an attempt that is given up leaves it to the others.
 */
final class LockAttempt {
    /** Completing it exceptionally gives up the attempt. */
    final CompletableFuture<HeldLock> result = new CompletableFuture<>();

    /** Completes if the attempt has to wait for another contender. */
    final CompletableFuture<Void> queued = new CompletableFuture<>();

    /** Completes after an attempt that has failed has tried to leave the queue. */
    final CompletableFuture<Void> left = new CompletableFuture<>();

    private final Contenders contenders;
    private final LockRequest request;
    private final Bytes namespace;
    private final QueueRule rule;
    private final boolean ownsLease;

    LockAttempt(Contenders contenders, LockRequest request, Bytes namespace, QueueRule rule) {
        this.rule = rule;
        this.contenders = contenders;
        this.request = request;
        this.namespace = namespace;
        this.ownsLease = request.lease().isEmpty();
    }

    LockAttempt start(AbstractLeases leases) {
        if (ownsLease) {
            var holding = leases.keep(request.ttl());
            var _ = result.whenComplete((lock, failure) -> holding.cancel(false));
            var _ = holding.whenComplete((lease, failure) -> {
                if (failure == null) {
                    enter(lease);
                } else {
                    fail(failure);
                    left.complete(null);
                }
            });
        } else if (request.lease().orElseThrow() instanceof LeaseKeeper lease) {
            enter(lease);
        } else {
            throw new IllegalArgumentException("the lease of a lock must be a result of Leases.hold");
        }
        return this;
    }

    private void enter(LeaseKeeper lease) {
        var name = namespace.concat(request.name());
        var key = rule.key(name, lease.id());
        contenders.retain(key);
        var unsubscribe = lease.whenOver(() -> fail(lease.lossReason()));
        var entering = result.isDone()
                ? CompletableFuture.<Contender>failedFuture(new CancellationException())
                : contenders.enter(name, rule, lease, request.value(), ownsLease);
        then(entering, entered -> entered(entered, lease));
        var _ = result.whenComplete((lock, failure) -> {
            unsubscribe.run();
            if (failure != null) {
                giveUp(key, lease, entering);
            }
        });
    }

    private void entered(Contender own, LeaseKeeper lease) {
        if (own.first()) {
            hold(own, lease, own.revision());
            return;
        }
        queued.complete(null);
        if (!result.isDone()) {
            // The key may have been deleted while it waited.
            then(contenders.awaitTurn(own, rule, result).thenCompose(come -> contenders.find(own)), found -> {
                if (found.isPresent()) {
                    hold(own, lease, found.get());
                } else {
                    fail(new KvorumException(ErrorCode.LEASE_NOT_FOUND));
                }
            });
        }
    }

    /** Continues with the result of a step, or ends the attempt if one of them fails. */
    private <T> void then(CompletableFuture<T> step, Consumer<T> next) {
        var _ = step.thenAccept(next).whenComplete((done, failure) -> {
            if (failure != null) {
                fail(failure);
            }
        });
    }

    private void hold(Contender own, LeaseKeeper lease, long seenAt) {
        var lock = new OwnedLock(contenders, own, lease, ownsLease, namespace.length());
        if (result.complete(lock)) {
            lock.guard(seenAt);
        }
    }

    private void fail(Throwable failure) {
        result.completeExceptionally(Futures.unwrap(failure));
    }

    /** Called only once. If the key is still being created, deletes it as soon as it is known. */
    private void giveUp(Bytes key, LeaseKeeper lease, CompletableFuture<Contender> entering) {
        if (!ownsLease) {
            contenders.runtime().finishBeforeClose(left);
        }
        var released = entering.handle((entered, failure) -> ownsLease ? null : entered)
                .thenCompose(entered -> contenders.release(key, entered));
        var _ = (ownsLease ? lease.revoke() : released).whenComplete((done, loggedFailure) -> left.complete(null));
    }
}
