// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.bytes.Bytes;
import org.kvorum.local.queue.LockQueue;
import org.kvorum.local.queue.Place;

/**
 * One attempt to get a lock. Attempts on one lease share a place: an attempt that is given up leaves it to the others.
 */
final class LockAttempt {
    private final SharedPlaces places;
    private final Bytes name;
    private final Bytes key;
    private final HeldLease lease;
    private final boolean ownsLease;
    private final CompletableFuture<HeldLock> result;

    LockAttempt(
            SharedPlaces places, Bytes name, HeldLease lease, boolean ownsLease, CompletableFuture<HeldLock> result) {
        this.places = places;
        this.name = name;
        this.key = LockQueue.key(name, lease.id());
        this.lease = lease;
        this.ownsLease = ownsLease;
        this.result = result;
    }

    void begin() {
        places.join(key);
        var taking = places.take(name, lease);
        then(taking, this::taken);
        var takeBack = KeptLease.whenLost(lease, () -> fail(new KvorumException(ErrorCode.LEASE_NOT_FOUND)));
        var unusedEnd = result.whenComplete((lock, failure) -> {
            takeBack.run();
            if (failure != null) {
                giveUp(taking);
            }
        });
    }

    private void taken(Place taken) {
        if (result.isDone()) {
            return;
        }
        if (taken.first()) {
            hold(taken);
            return;
        }
        then(places.awaitTurn(taken, result), come -> confirm(taken));
    }

    /** Checks that the place still exists: its lease may have ended while it waited. */
    private void confirm(Place own) {
        then(places.isThere(own), there -> {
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

    private void hold(Place own) {
        var lock = OwnedLock.of(places, own, lease, ownsLease);
        if (result.complete(lock)) {
            lock.whenOver(() -> places.part(key, null));
        } else {
            lock.forget();
        }
    }

    private void fail(Throwable failure) {
        result.completeExceptionally(Failures.of(failure));
    }

    /** Called only once. If the place is still being taken, gives it up as soon as it is known. */
    private void giveUp(CompletableFuture<Place> taking) {
        if (ownsLease) {
            lease.close();
        }
        var unused = taking.whenComplete((taken, failure) -> places.part(key, ownsLease ? null : taken));
    }
}
