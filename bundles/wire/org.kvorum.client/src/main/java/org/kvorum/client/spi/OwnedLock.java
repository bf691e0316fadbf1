// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.bytes.Bytes;

/** A held lock. It is lost with its lease, or when another client deletes its key. */
final class OwnedLock implements HeldLock, WatchListener {
    private final Contenders contenders;
    private final Contender contender;
    private final HeldLease lease;
    private final boolean ownsLease;
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private OwnedLock(Contenders contenders, Contender contender, HeldLease lease, boolean ownsLease) {
        this.contenders = contenders;
        this.contender = contender;
        this.lease = lease;
        this.ownsLease = ownsLease;
    }

    static OwnedLock of(Contenders contenders, Contender contender, HeldLease lease, boolean ownsLease) {
        var lock = new OwnedLock(contenders, contender, lease, ownsLease);
        lock.guard();
        return lock;
    }

    private void guard() {
        var watching = contenders.watchDeletion(contender, this);
        var unsubscribe = LeaseKeeper.whenLost(lease, this::lose);
        whenOver(() -> {
            watching.close();
            unsubscribe.run();
        });
    }

    /** Runs the action when the lock is lost or released. */
    void whenOver(Runnable action) {
        var unused = CompletableFuture.anyOf(lost, released).thenRun(action);
    }

    /**
     * Stops watching the lock, because its caller has canceled the request. Does not delete the key, which other
     * attempts may still want.
     */
    void forget() {
        released.complete(null);
    }

    @Override
    public Bytes key() {
        return contender.key();
    }

    @Override
    public long revision() {
        return contender.createRevision();
    }

    @Override
    public long lease() {
        return contender.lease();
    }

    @Override
    public CompletableFuture<Void> lost() {
        return lost.copy();
    }

    @Override
    public CompletableFuture<Void> release() {
        released.complete(null);
        return ownsLease ? lease.release() : contenders.leave(contender);
    }

    /** Releases the lock in the background, with retries, because the caller cannot see a failure. */
    @Override
    public void close() {
        released.complete(null);
        if (ownsLease) {
            lease.close();
        } else {
            contenders.delete(contender);
        }
    }

    @Override
    public void changed(long revision, List<KeyEvent> events) {
        lose();
    }

    @Override
    public void compacted(long fromRevision, long nextRevision) {
        var unused = contenders.isThere(contender).whenComplete((there, failure) -> {
            if (failure != null || !there) {
                lose();
            }
        });
    }

    /** Without its watch, the lock could be deleted unnoticed. */
    @Override
    public void ended(KvorumException reason) {
        lose();
    }

    private void lose() {
        if (!released.isDone()) {
            lost.complete(null);
        }
    }
}
