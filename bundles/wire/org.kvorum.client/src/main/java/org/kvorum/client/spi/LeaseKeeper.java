// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.KvorumException;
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
    private static final Duration BACKOFF_MAX = Duration.ofMillis(200);

    private final long id;
    private final Duration ttl;
    private final Function<Duration, CompletableFuture<?>> renewal;
    private final Supplier<CompletableFuture<Void>> revocation;
    private final Scheduler scheduler;
    private final CompletableFuture<Void> lost = new CompletableFuture<>();

    /** Completes with {@code true} if the lease is lost, and with {@code false} if it is released. */
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();

    private volatile KvorumException lossReason = new KvorumException(ErrorCode.LEASE_NOT_FOUND);
    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();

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
     * @param renewal renews the lease once, within the given time; must fail with {@link ErrorCode#LEASE_NOT_FOUND} if
     *     the lease is gone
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
        var unused = over.thenAccept(this::stop);
        renewed(askedNanos);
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
        return lost.copy();
    }

    @Override
    public boolean isHeld() {
        return !over.isDone() && !rest(TRUSTED_PERCENT, renewedNanos).isNegative();
    }

    @Override
    public CompletableFuture<Void> release() {
        over.complete(false);
        return revocation
                .get()
                .exceptionallyCompose(failure -> Errors.is(failure, ErrorCode.LEASE_NOT_FOUND)
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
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

    /** Returns why a lease is lost. */
    static KvorumException lossReason(HeldLease lease) {
        return lease instanceof LeaseKeeper kept ? kept.lossReason : new KvorumException(ErrorCode.LEASE_NOT_FOUND);
    }

    /** Returns the number of listeners for the loss of the lease. */
    public int listeners() {
        return listeners.size() + lost.getNumberOfDependents();
    }

    /** Runs the action when the lease is lost or released. */
    void whenOver(Runnable action) {
        var unused = over.thenRun(action);
    }

    /**
     * Runs the action when a lease is lost, or immediately if it already is. Unlike the callback of a future, the
     * action can be removed: a lease may live long, and the future would keep all callbacks in memory.
     *
     * @return removes the action
     */
    static Runnable whenLost(HeldLease lease, Runnable action) {
        if (!(lease instanceof LeaseKeeper kept)) {
            var unused = lease.lost().thenRun(action);
            return () -> {};
        }
        kept.listeners.add(action);
        if (kept.over.getNow(false)) {
            kept.tell(action);
        }
        return () -> kept.listeners.remove(action);
    }

    /** Each listener gets its own task, so that one that blocks does not keep the loss from the others. */
    private void tell(Runnable listener) {
        if (listeners.remove(listener)) {
            scheduler.execute(listener);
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
            expiry = scheduler.schedule(
                    rest(TRUSTED_PERCENT, askedNanos),
                    () -> abandon(
                            new KvorumException(ErrorCode.UNREACHABLE, "the lease could not be renewed in time")));
            renewAfter(rest(33, askedNanos), 0);
        }
    }

    private synchronized void renewAfter(Duration pause, int failures) {
        if (!over.isDone()) {
            nextRenewal = scheduler.schedule(pause, () -> renew(failures));
        }
    }

    private void renew(int failures) {
        long askedNanos = scheduler.nanos();
        // A member that does not respond must leave time to try two others.
        var unused = renewal.apply(rest(25, askedNanos)).whenComplete((response, failure) -> {
            if (failure == null) {
                renewed(askedNanos);
            } else if (Errors.is(failure, ErrorCode.LEASE_NOT_FOUND)) {
                abandon();
            } else {
                renewAfter(scheduler.backoff(failures, BACKOFF_MAX), failures + 1);
            }
        });
    }

    private void stop(boolean isLost) {
        synchronized (this) {
            nextRenewal.cancel();
            expiry.cancel();
        }
        if (isLost) {
            listeners.forEach(this::tell);
            scheduler.execute(() -> lost.complete(null));
        }
    }
}
