// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvorumException;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.Futures;

/**
 * One attempt to get a lock. Attempts on one lease share a key: an attempt that is given up leaves it to the others.
 */
final class LockAttempt {
    private final Contenders contenders;
    private final Bytes name;
    private final Bytes key;
    private final HeldLease lease;
    private final boolean ownsLease;
    private final CompletableFuture<HeldLock> result;

    LockAttempt(
            Contenders contenders, Bytes name, HeldLease lease, boolean ownsLease, CompletableFuture<HeldLock> result) {
        this.contenders = contenders;
        this.name = name;
        this.key = LockQueue.key(name, lease.id());
        this.lease = lease;
        this.ownsLease = ownsLease;
        this.result = result;
    }

    void start(Bytes value) {
        contenders.retain(key);
        var entering = contenders.enter(name, lease, value);
        then(entering, this::entered);
        var unsubscribe = LeaseKeeper.whenLost(lease, () -> fail(LeaseKeeper.lossReason(lease)));
        var unusedEnd = result.whenComplete((lock, failure) -> {
            unsubscribe.run();
            if (failure != null) {
                giveUp(entering);
            }
        });
    }

    private void entered(Contender entered) {
        if (result.isDone()) {
            return;
        }
        if (entered.first()) {
            hold(entered);
            return;
        }
        then(contenders.awaitTurn(entered, result), come -> confirm(entered));
    }

    /** Checks that the key still exists: its lease may have ended while it waited. */
    private void confirm(Contender own) {
        then(contenders.isThere(own), there -> {
            if (there) {
                hold(own);
            } else {
                fail(new KvorumException(ErrorCode.LEASE_NOT_FOUND));
            }
        });
    }

    /** Continues with the result of a step, or ends the attempt if one of them fails. */
    private <T> void then(CompletableFuture<T> step, Consumer<T> next) {
        var unused = step.thenAccept(next).whenComplete((done, failure) -> {
            if (failure != null) {
                fail(failure);
            }
        });
    }

    private void hold(Contender own) {
        var lock = OwnedLock.of(contenders, own, lease, ownsLease);
        if (result.complete(lock)) {
            lock.whenOver(() -> contenders.release(key, null));
        } else {
            lock.forget();
        }
    }

    private void fail(Throwable failure) {
        result.completeExceptionally(Futures.unwrap(failure));
    }

    /** Called only once. If the key is still being created, deletes it as soon as it is known. */
    private void giveUp(CompletableFuture<Contender> entering) {
        if (ownsLease) {
            lease.close();
        }
        var unused = entering.whenComplete((entered, failure) -> contenders.release(key, ownsLease ? null : entered));
    }
}
