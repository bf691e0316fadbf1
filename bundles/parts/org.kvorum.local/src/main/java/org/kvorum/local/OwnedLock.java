// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.WatchEvent;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.bytes.Bytes;
import org.kvorum.local.queue.Place;

/** A held lock. It is lost with its lease, or when another client deletes its key. */
final class OwnedLock implements HeldLock, WatchListener {
    private final SharedPlaces places;
    private final Place place;
    private final HeldLease lease;
    private final boolean ownsLease;
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private OwnedLock(SharedPlaces places, Place place, HeldLease lease, boolean ownsLease) {
        this.places = places;
        this.place = place;
        this.lease = lease;
        this.ownsLease = ownsLease;
    }

    static OwnedLock of(SharedPlaces places, Place place, HeldLease lease, boolean ownsLease) {
        var lock = new OwnedLock(places, place, lease, ownsLease);
        lock.guard();
        return lock;
    }

    private void guard() {
        var watching = places.awaitEnd(place.key(), place.createRevision() + 1, this);
        var takeBack = KeptLease.whenLost(lease, this::lose);
        whenOver(() -> {
            watching.close();
            takeBack.run();
        });
    }

    /** Runs the action when the lock is lost or released. */
    void whenOver(Runnable action) {
        var unused = CompletableFuture.anyOf(lost, released).thenRun(action);
    }

    /**
     * Stops watching the lock, because its caller has canceled the request. Does not release the place, which other
     * attempts may still want.
     */
    void forget() {
        released.complete(null);
    }

    @Override
    public Bytes key() {
        return place.key();
    }

    @Override
    public long revision() {
        return place.createRevision();
    }

    @Override
    public CompletableFuture<Void> lost() {
        return lost.copy();
    }

    @Override
    public CompletableFuture<Void> release() {
        released.complete(null);
        return ownsLease ? lease.release() : places.leave(place);
    }

    /** Releases the lock in the background, with retries, because the caller cannot see a failure. */
    @Override
    public void close() {
        released.complete(null);
        if (ownsLease) {
            lease.close();
        } else {
            places.leaveForSure(place);
        }
    }

    @Override
    public void changed(long revision, List<WatchEvent> events) {
        lose();
    }

    @Override
    public void compacted(long fromRevision, long nextRevision) {
        var unused = places.isThereForSure(place).whenComplete((there, failure) -> {
            if (failure != null || !there) {
                lose();
            }
        });
    }

    private void lose() {
        if (!released.isDone()) {
            lost.complete(null);
        }
    }
}
