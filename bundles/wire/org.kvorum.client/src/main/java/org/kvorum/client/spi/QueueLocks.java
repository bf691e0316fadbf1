// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.LockRequest;
import org.kvorum.api.client.Locks;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.ClientFuture;

/** Locks in a {@link LockQueue}. */
public final class QueueLocks implements Locks {
    /** The time for a member to respond when a caller with a time limit enters or leaves the queue. */
    private static final Duration RESPONSE_TIME = Duration.ofSeconds(1);

    private final AbstractLeases leases;
    private final Contenders contenders;
    private final ClientRuntime runtime;
    private final Bytes namespace;
    private final QueueRule rule;

    QueueLocks(AbstractLeases leases, Contenders contenders, Bytes namespace, QueueRule rule) {
        this.rule = rule;
        this.leases = leases;
        this.contenders = contenders;
        this.runtime = contenders.runtime();
        this.namespace = namespace;
    }

    /** Returns the locks of a client with another rule. */
    public static Locks of(Client client, QueueRule rule) {
        if (client.namespace("").locks() instanceof QueueLocks locks) {
            return new QueueLocks(locks.leases, locks.contenders, locks.namespace, rule);
        }
        throw new IllegalArgumentException(
                "not a client of Kvorum: " + client.getClass().getName());
    }

    @Override
    public CompletableFuture<HeldLock> lock(LockRequest request) {
        var attempt = new LockAttempt(contenders, request, namespace, rule).start(leases);
        return ClientFuture.acquiring(attempt.result, HeldLock::close, runtime.scheduler());
    }

    @Override
    public CompletableFuture<Optional<HeldLock>> tryLock(LockRequest request, Duration wait) {
        var attempt = new LockAttempt(contenders, request, namespace, rule);
        Runnable expire = () -> runtime.closed()
                .ifPresentOrElse(attempt.result::completeExceptionally, () -> attempt.result.cancel(false));
        if (wait.compareTo(Duration.ZERO) <= 0) {
            var _ = attempt.queued.thenRun(expire);
        } else {
            limit(attempt.result, wait, () -> {
                var _ = attempt.queued.thenRun(expire);
            });
            limit(attempt.result, Collections.max(List.of(wait, RESPONSE_TIME)), expire);
        }
        var result = new CompletableFuture<Optional<HeldLock>>();
        var _ = attempt.start(leases).result.whenComplete((lock, failure) -> {
            if (attempt.result.isCancelled()) {
                // The next attempt of the caller must not find this one in the queue.
                Runnable notAcquired = () -> result.complete(Optional.empty());
                limit(result, RESPONSE_TIME, notAcquired);
                var _ = attempt.left.thenRun(notAcquired);
            } else if (failure != null) {
                result.completeExceptionally(failure);
            } else if (!result.complete(Optional.of(lock))) {
                lock.close();
            }
        });
        var _ = result.whenComplete((lock, failure) -> expire.run());
        return ClientFuture.acquiring(result, lock -> lock.ifPresent(HeldLock::close), runtime.scheduler());
    }

    /** Runs an action unless a future is done within the time. */
    private void limit(CompletableFuture<?> future, Duration time, Runnable action) {
        var timer = runtime.schedule(time, action);
        var _ = future.whenComplete((value, failure) -> timer.cancel());
    }
}
