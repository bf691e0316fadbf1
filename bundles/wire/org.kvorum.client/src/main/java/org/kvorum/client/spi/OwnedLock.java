// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.rpc.ClientFuture;
import org.kvorum.concurrent.Futures;

/** A held lock. It is lost with its lease, or when another client deletes its key. */
final class OwnedLock implements HeldLock, WatchListener {
    private final Contenders contenders;
    private final ClientRuntime runtime;
    private final Contender contender;
    private final LeaseKeeper lease;
    private final boolean ownsLease;
    private final int namespaceBytes;
    private final LossNotice lost;

    /** Completes with {@code true} if the lock is lost, and with {@code false} if it is released. */
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();

    private final AtomicBoolean freeing = new AtomicBoolean();
    private final CompletableFuture<Void> freed = new CompletableFuture<>();

    /** Takes over the key from its attempt, which has retained it. */
    OwnedLock(Contenders contenders, Contender contender, LeaseKeeper lease, boolean ownsLease, int namespaceBytes) {
        this.contenders = contenders;
        this.runtime = contenders.runtime();
        this.lost = new LossNotice(runtime.scheduler());
        this.contender = contender;
        this.lease = lease;
        this.ownsLease = ownsLease;
        this.namespaceBytes = namespaceBytes;
    }

    /** Starts to watch for the loss of the lock, after a revision at which its key existed. */
    void guard(long seenAt) {
        var unsubscribe = lease.whenOver(this::lose);
        var watching = contenders.watch(
                WatchRequest.of(KeyRange.single(contender.key())).deletesOnly().from(seenAt + 1), this);
        var _ = over.thenRun(() -> {
            watching.close();
            unsubscribe.run();
        });
    }

    @Override
    public Bytes key() {
        return contender.key().slice(namespaceBytes, contender.key().length());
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
    public boolean isHeld() {
        return !over.isDone() && lease.isHeld();
    }

    @Override
    public CompletableFuture<Void> lost() {
        return lost.subscribe();
    }

    @Override
    public CompletableFuture<Void> release() {
        over.complete(false);
        free();
        return ClientFuture.of(freed.copy(), runtime.scheduler());
    }

    private void free() {
        if (freeing.getAndSet(true)) {
            return;
        }
        // After a loss, another attempt with the same lease may already use the key.
        boolean isLost = over.join();
        var released = contenders.release(contender.key(), isLost && !ownsLease ? contender : null);
        var _ = (ownsLease ? lease.revoke() : isLost ? released : contenders.delete(contender))
                .whenComplete((done, failure) -> Futures.complete(freed, null, failure));
    }

    @Override
    public void changed(long revision, List<KeyEvent> events) {
        lose();
    }

    @Override
    public void compacted(long fromRevision, long nextRevision) {
        var _ = contenders.find(contender).whenComplete((found, failure) -> {
            if (failure != null || found.isEmpty()) {
                lose();
            }
        });
    }

    /** Without its watch, the lock could be deleted unnoticed. */
    @Override
    public void ended(KvorumException reason) {
        lose();
    }

    /**
     * The holder is notified before the key is deleted, but cannot delay that for longer than the TTL. The lock of a
     * closed client expires instead, because its holder may still be working.
     */
    private void lose() {
        if (!over.complete(true)) {
            return;
        }
        if (ownsLease) {
            lease.abandon();
        }
        var notified = lost.send();
        if (runtime.closed().isEmpty()) {
            var limit = runtime.scheduler().schedule(lease.ttl(), this::free);
            var _ = notified.thenRun(() -> {
                limit.cancel();
                free();
            });
        }
    }
}
