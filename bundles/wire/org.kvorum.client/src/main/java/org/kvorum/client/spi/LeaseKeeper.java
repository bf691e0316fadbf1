// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.KvorumException;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.ClientFuture;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.concurrent.Cancellable;

/**
 * A lease that is renewed three times per TTL. It counts as lost when 95 % of the TTL have passed since the request for
 * the last successful renewal. The leader counts the whole time, and starts later, so the client notices the loss
 * before the lease expires.
 */
public final class LeaseKeeper implements HeldLease {
    private static final int TRUSTED_PERCENT = 95;
    private static final long HEDGING_MILLIS_MAX = 1000;
    private static final Duration BACKOFF_MAX = Duration.ofMillis(200);
    private static final Duration REVOCATION_BACKOFF_MAX = Duration.ofSeconds(1);

    private final long id;
    private final Duration ttl;
    private final Function<Duration, CompletableFuture<?>> renewal;
    private final Supplier<CompletableFuture<Void>> revocation;
    private final Scheduler scheduler;
    private final LossNotice lost;

    /** Completes with {@code true} if the lease is lost, and with {@code false} if it is released. */
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();

    private volatile KvorumException lossReason = new KvorumException(ErrorCode.LEASE_NOT_FOUND);
    private final Set<Runnable> listeners = Collections.synchronizedSet(new LinkedHashSet<>());

    private final AtomicBoolean retryingRevocation = new AtomicBoolean();

    /** When the last successful renewal was requested. */
    private volatile long renewedNanos;

    /** Guarded by this. */
    private Cancellable nextRenewal = () -> {};

    private Cancellable expiry = () -> {};

    /**
     * Starts to renew a lease.
     *
     * @param ttl the TTL that the cluster has granted
     * @param askedNanos when the grant or the last renewal was requested, by the clock of the scheduler
     * @param renewal renews the lease within the given time, see {@link #renewalOptions}; must fail with
     *     {@link ErrorCode#LEASE_NOT_FOUND} if the lease is gone
     * @param revocation revokes the lease
     */
    public LeaseKeeper(
            long id,
            Duration ttl,
            long askedNanos,
            Function<Duration, CompletableFuture<?>> renewal,
            Supplier<CompletableFuture<Void>> revocation,
            Scheduler scheduler) {
        this.id = id;
        this.ttl = ttl;
        this.renewal = renewal;
        this.revocation = revocation;
        this.scheduler = scheduler;
        this.lost = new LossNotice(scheduler);
        var _ = over.thenAccept(this::stop);
        renewed(askedNanos);
    }

    /** Returns the options of a renewal: it is also sent to other members if the first one is slow. */
    public static CallOptions renewalOptions(Duration ttl, Duration timeout) {
        return CallOptions.within(timeout).hedged(Duration.ofMillis(Math.min(ttl.toMillis() / 8, HEDGING_MILLIS_MAX)));
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public Duration ttl() {
        return ttl;
    }

    @Override
    public CompletableFuture<Void> lost() {
        return lost.subscribe();
    }

    @Override
    public synchronized boolean isHeld() {
        return !over.isDone() && !rest(TRUSTED_PERCENT, renewedNanos).isNegative();
    }

    @Override
    public CompletableFuture<Void> release() {
        return ClientFuture.of(revoke().copy(), scheduler);
    }

    /** Stops the renewals and revokes the lease. Unless an error is permanent, it keeps trying in the background. */
    CompletableFuture<Void> revoke() {
        over.complete(false);
        long startNanos = scheduler.nanos();
        return revokeOnce().whenComplete((revoked, failure) -> {
            if (failure != null && !retryingRevocation.getAndSet(true)) {
                revokeAgain(failure, 0, startNanos);
            }
        });
    }

    private CompletableFuture<Void> revokeOnce() {
        return revocation
                .get()
                .exceptionallyCompose(failure -> Errors.is(failure, ErrorCode.LEASE_NOT_FOUND)
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }

    private void revokeAgain(Throwable failure, int failures, long startNanos) {
        if (!Errors.isPermanent(failure) && !rest(100, startNanos).isNegative()) {
            scheduler.schedule(scheduler.backoff(failures, REVOCATION_BACKOFF_MAX), () -> {
                var _ = revokeOnce().whenComplete((revoked, again) -> {
                    if (again != null) {
                        revokeAgain(again, failures + 1, startNanos);
                    }
                });
            });
        } else if (!Errors.is(failure, ErrorCode.CLIENT_CLOSED)) {
            Errors.log("failed to revoke lease " + Long.toHexString(id) + "; it expires after its TTL", failure);
        }
    }

    /** Stops the renewals. The lease counts as lost, but its keys stay until it expires. */
    public void abandon() {
        over.complete(true);
    }

    void abandon(KvorumException reason) {
        if (!over.isDone()) {
            lossReason = reason;
        }
        abandon();
    }

    /** Returns why the lease is lost or over. */
    KvorumException lossReason() {
        return lossReason;
    }

    /** Returns the number of listeners for the end of the lease. */
    public int listeners() {
        return listeners.size() + lost.subscribers();
    }

    /**
     * Runs the action when the lease is lost or released, or immediately if it already is. It must not block. Unlike
     * the callback of a future, it can be removed: a lease may live long.
     *
     * @return removes the action
     */
    Runnable whenOver(Runnable action) {
        listeners.add(action);
        if (over.isDone()) {
            tell(action);
        }
        return () -> listeners.remove(action);
    }

    private void tell(Runnable listener) {
        if (listeners.remove(listener)) {
            listener.run();
        }
    }

    /** Returns a share of the TTL, less the time that has passed since the given time. */
    private Duration rest(int percent, long sinceNanos) {
        return Duration.ofMillis(ttl.toMillis() * percent / 100).minusNanos(scheduler.nanos() - sinceNanos);
    }

    private synchronized void renewed(long askedNanos) {
        if (!over.isDone()) {
            renewedNanos = askedNanos;
            expiry.cancel();
            expiry = scheduler.schedule(rest(TRUSTED_PERCENT, askedNanos), this::expire);
            renewAfter(rest(33, askedNanos), 0);
        }
    }

    /** A response that arrives too late does not count: {@link #isHeld()} may have returned {@code false} already. */
    private synchronized boolean renewedInTime(long askedNanos) {
        boolean held = isHeld();
        if (held) {
            renewed(askedNanos);
        }
        return held;
    }

    private void expire() {
        abandon(new KvorumException(ErrorCode.UNREACHABLE, "the lease could not be renewed in time"));
    }

    private synchronized void renewAfter(Duration pause, int failures) {
        if (!over.isDone()) {
            nextRenewal = scheduler.schedule(pause, () -> renew(failures));
        }
    }

    private void renew(int failures) {
        long askedNanos = scheduler.nanos();
        var timeout = Collections.max(List.of(rest(TRUSTED_PERCENT, renewedNanos), Duration.ofMillis(1)));
        var _ = renewal.apply(timeout).whenComplete((response, failure) -> {
            if (failure == null) {
                if (!renewedInTime(askedNanos)) {
                    expire();
                }
            } else if (Errors.is(failure, ErrorCode.LEASE_NOT_FOUND)) {
                abandon();
            } else {
                if (failures == 0 && !Errors.isRetryable(failure) && !over.isDone()) {
                    Errors.log("failed to renew lease " + Long.toHexString(id) + "; retrying", failure);
                }
                renewAfter(scheduler.backoff(failures, BACKOFF_MAX), failures + 1);
            }
        });
    }

    private void stop(boolean isLost) {
        synchronized (this) {
            nextRenewal.cancel();
            expiry.cancel();
        }
        List.copyOf(listeners).forEach(this::tell);
        if (isLost) {
            var _ = lost.send();
        }
    }
}
