// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.LeaseState;
import org.kvorum.api.client.Leases;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.concurrent.Futures;

/** Holds leases. A subclass makes the single requests. */
public abstract class AbstractLeases implements Leases {
    private final Scheduler scheduler;
    private final Set<LeaseKeeper> kept = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** Creates the service. */
    protected AbstractLeases(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Renews a lease as {@link #renew(long)} does, but gives up after the timeout if another member could be tried. */
    protected CompletableFuture<Duration> renew(long id, Duration timeout) {
        return renew(id);
    }

    /** Returns a TTL in whole seconds, rounded up. */
    protected static long seconds(Duration ttl) {
        return Math.max(1, ttl.plusNanos(999_999_999).toSeconds());
    }

    @Override
    public final CompletableFuture<HeldLease> hold(Duration ttl) {
        if (closed) {
            return CompletableFuture.failedFuture(new KvorumException(ErrorCode.CLIENT_CLOSED));
        }
        var result = new CompletableFuture<HeldLease>();
        long askedNanos = scheduler.nanos();
        var unused = grant(ttl)
                .thenCompose(granted -> keep(granted, askedNanos))
                .whenComplete((lease, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(Futures.unwrap(failure));
                        return;
                    }
                    kept.add(lease);
                    lease.whenOver(() -> kept.remove(lease));
                    // Check `closed` after adding the lease: either close() sees the lease or we see `closed`. Do not
                    // reorder.
                    if (closed) {
                        result.completeExceptionally(new KvorumException(ErrorCode.CLIENT_CLOSED));
                    }
                    if (!result.complete(lease)) {
                        lease.close();
                    }
                });
        return result;
    }

    /** After a slow response, the lease is renewed first, because little of its time may be left. */
    private CompletableFuture<LeaseKeeper> keep(LeaseState granted, long askedNanos) {
        long id = granted.id();
        long now = scheduler.nanos();
        if (TimeUnit.NANOSECONDS.toMillis(now - askedNanos) > granted.granted().toMillis() / 2) {
            return renew(id).thenCompose(renewed -> keep(granted, now));
        }
        return CompletableFuture.completedFuture(new LeaseKeeper(
                id, granted.granted(), askedNanos, timeout -> renew(id, timeout), () -> revoke(id), scheduler));
    }

    void close() {
        closed = true;
        kept.forEach(lease -> lease.abandon(new KvorumException(ErrorCode.CLIENT_CLOSED).beforeSending()));
    }
}
