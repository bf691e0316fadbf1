// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.KvorumException;
import org.kvorum.client.rpc.ClusterHistory;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.Uninterruptible;
import org.osgi.annotation.versioning.ProviderType;

/**
 * What the services and the recipes of one client share: its scheduler, its history and its life cycle. Thread-safe.
 */
@SuppressWarnings("CollectionUndefinedEquality") // a future equals only itself
public final class ClientRuntime {
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(1);
    private static final Duration GIVING_UP_MAX = Duration.ofSeconds(5);

    private final Scheduler scheduler;
    private final ConnectionMonitor connection;
    private final ClusterHistory history;
    private final KeyedQueues updates = new KeyedQueues();

    private final Set<CompletableFuture<?>> givingUp = ConcurrentHashMap.newKeySet();
    private final Set<Runnable> delayed = Collections.synchronizedSet(new LinkedHashSet<>());
    private volatile @Nullable KvorumException closed;

    /** A client, or a key-value API, that has a runtime. */
    @ProviderType
    public interface Source {
        /** Returns the runtime. */
        ClientRuntime runtime();
    }

    /** Creates a runtime. The caller closes the scheduler. */
    public ClientRuntime(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.connection = new ConnectionMonitor(scheduler);
        this.history = new ClusterHistory(connection::served);
    }

    /** Returns the runtime of a client. A decorator of the application gets that of a view of its client. */
    public static ClientRuntime of(Client client) {
        if ((client instanceof Source ? client : client.namespace("")) instanceof Source source) {
            return source.runtime();
        }
        throw new IllegalArgumentException(
                "not a client of Kvorum: " + client.getClass().getName());
    }

    /** Returns the scheduler. */
    public Scheduler scheduler() {
        return scheduler;
    }

    /** Returns what the client knows about the history of its cluster. */
    public ClusterHistory history() {
        return history;
    }

    /** Returns what the client knows about its connection. */
    public ConnectionMonitor connection() {
        return connection;
    }

    /** Returns the queues in which the updates of one key wait for each other. */
    public KeyedQueues updates() {
        return updates;
    }

    /** Lets a graceful close wait until something is given up. Otherwise, it would stay held for its TTL. */
    public void finishBeforeClose(CompletableFuture<?> work) {
        givingUp.add(work);
        var _ = work.whenComplete((_, _) -> givingUp.remove(work));
    }

    /** Waits for what is being given up, for a limited time. */
    public void awaitGivingUp() {
        Uninterruptible.await(CompletableFuture.allOf(givingUp.toArray(CompletableFuture<?>[]::new)), GIVING_UP_MAX);
    }

    /** Returns why the client was closed; empty while it is open. */
    public Optional<KvorumException> closed() {
        return Optional.ofNullable(closed);
    }

    /** Returns the reason to give up after a failure: it is permanent, or the client is closed. */
    public Optional<KvorumException> fatal(Throwable failure) {
        return closed().or(() -> Optional.of(Errors.of(failure)).filter(Errors::isPermanent));
    }

    /** Runs a task after the delay, or earlier if the client is closed. The task must not block. */
    public Cancellable schedule(Duration delay, Runnable task) {
        var once = new Runnable() {
            @Override
            public void run() {
                if (delayed.remove(this)) {
                    task.run();
                }
            }
        };
        delayed.add(once);
        var timer = scheduler.schedule(delay, once);
        if (closed != null) {
            scheduler.internal().execute(once);
        }
        return () -> {
            delayed.remove(once);
            timer.cancel();
        };
    }

    /** Schedules a task after a backoff of up to one second. */
    public void afterBackoff(int failures, Runnable task) {
        var _ = schedule(scheduler.backoff(failures, BACKOFF_MAX), task);
    }

    /** Retries an idempotent request, with a backoff, while its errors are transient and the client is open. */
    <T> CompletableFuture<T> retry(Supplier<CompletableFuture<T>> request) {
        return retry(request, Errors::isRetryable);
    }

    /** Retries an idempotent request, with a backoff, while its errors match and the client is open. */
    <T> CompletableFuture<T> retry(Supplier<CompletableFuture<T>> request, Predicate<Throwable> again) {
        var result = new CompletableFuture<T>();
        retry(request, again, 0, result);
        return result;
    }

    private <T> void retry(
            Supplier<CompletableFuture<T>> request,
            Predicate<Throwable> again,
            int failures,
            CompletableFuture<T> result) {
        var _ = request.get().whenComplete((response, failure) -> {
            if (failure == null) {
                result.complete(response);
            } else if (again.test(failure) && closed == null) {
                afterBackoff(failures, () -> retry(request, again, failures + 1, result));
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    void close(KvorumException reason) {
        closed = reason;
        connection.close();
        List.copyOf(delayed).forEach(scheduler.internal()::execute);
    }
}
