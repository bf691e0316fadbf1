// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.LeaseState;
import org.kvorum.api.client.Leases;
import org.kvorum.client.rpc.ClientFuture;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.concurrent.Futures;

/** Holds leases. A subclass makes the single requests. */
public abstract class AbstractLeases implements Leases {
    private final ClientRuntime runtime;
    private final Scheduler scheduler;
    private final Set<LeaseKeeper> kept = Collections.synchronizedSet(new LinkedHashSet<>());

    /** Creates the service. */
    protected AbstractLeases(ClientRuntime runtime) {
        this.runtime = runtime;
        this.scheduler = runtime.scheduler();
    }

    /** Grants a lease that will be held. The application must not be able to delay the future. */
    protected CompletableFuture<LeaseState> grantHeld(Duration ttl) {
        return grant(ttl);
    }

    /** Renews a held lease within the timeout. The application must not be able to delay the future. */
    protected CompletableFuture<Duration> renewHeld(LeaseState lease, Duration timeout) {
        return renew(lease.id());
    }

    /** Revokes a held lease. The application must not be able to delay the future. */
    protected CompletableFuture<Void> revokeHeld(long id) {
        return revoke(id);
    }

    /** Returns a TTL in whole seconds, rounded up. */
    protected static long seconds(Duration ttl) {
        return Math.max(1, Math.min(ttl.toSeconds(), Long.MAX_VALUE - 1) + Integer.signum(ttl.toNanosPart()));
    }

    @Override
    public final CompletableFuture<HeldLease> hold(Duration ttl) {
        return ClientFuture.acquiring(keep(ttl), HeldLease.class::cast, LeaseKeeper::close, scheduler);
    }

    /** Grants a lease and renews it. If the future is canceled first, the lease is revoked. */
    final CompletableFuture<LeaseKeeper> keep(Duration ttl) {
        if (runtime.closed().isPresent()) {
            return CompletableFuture.failedFuture(new KvorumException(ErrorCode.CLIENT_CLOSED).beforeSending());
        }
        var result = new CompletableFuture<LeaseKeeper>();
        long askedNanos = scheduler.nanos();
        var _ = grantHeld(ttl).thenCompose(granted -> keep(granted, askedNanos)).whenComplete((lease, failure) -> {
            if (failure != null) {
                result.completeExceptionally(Futures.unwrap(failure));
                return;
            }
            kept.add(lease);
            lease.whenOver(() -> kept.remove(lease));
            // After adding the lease: either the closing thread sees the lease, or this one sees the state.
            if (runtime.closed().isPresent()) {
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
            return renewHeld(granted, granted.granted()).thenCompose(renewed -> keep(granted, now));
        }
        return CompletableFuture.completedFuture(new LeaseKeeper(
                id,
                granted.granted(),
                askedNanos,
                timeout -> renewHeld(granted, timeout),
                () -> revokeHeld(id),
                scheduler));
    }

    void abandonAll(KvorumException reason) {
        List.copyOf(kept).forEach(lease -> lease.abandon(reason));
    }
}
