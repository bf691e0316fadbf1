// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.Leases;
import org.kvorum.api.client.Watch;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.Errors;

/**
 * The keys of one client in the queues of all locks. Attempts with one lease share a key, which is deleted when the
 * last of them gives up. Requests whose failure would block a queue are retried here.
 */
final class Contenders {

    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(5);
    private static final int SWEPT_KEYS_MAX = 4096;

    private final LockQueue queue;
    private final Leases leases;
    private final Watches watches;
    private final ClientRuntime runtime;

    /** The attempts that share a key or request it. Guarded by itself. */
    private final Map<Bytes, Shared> shared = new HashMap<>();

    /** The keys that are being deleted. A lease may enter again only afterwards, or the delete would remove its key. */
    private final Map<Bytes, CompletableFuture<Void>> deletions = new ConcurrentHashMap<>();

    /** The sweepers of the application's leases, by lease ID. */
    private final Map<Long, Sweeper> sweepers = new ConcurrentHashMap<>();

    /** The attempts that share one key. */
    private static final class Shared {
        private int attempts;

        /** What one attempt has given up while others still wanted it. */
        private @Nullable Contender givenUp;
    }

    Contenders(LockQueue queue, Leases leases, Watches watches, ClientRuntime runtime) {
        this.leases = leases;
        this.queue = queue;
        this.watches = watches;
        this.runtime = runtime;
    }

    ClientRuntime runtime() {
        return runtime;
    }

    /**
     * Enters a queue. After an unknown outcome it retries until the outcome is known, so that no key stays there
     * without an owner.
     */
    CompletableFuture<Contender> enter(Bytes name, QueueRule rule, LeaseKeeper lease, Bytes value, boolean ownsLease) {
        Supplier<CompletableFuture<Contender>> entering = () -> queue.enter(name, rule, lease.id(), value);
        var key = rule.key(name, lease.id());
        if (!ownsLease) {
            var created = new Sweeper(lease.id());
            var known = sweepers.putIfAbsent(lease.id(), created);
            (known == null ? created.start(lease) : known).add(key, name);
        }
        return deletions
                .getOrDefault(key, CompletableFuture.completedFuture(null))
                .thenCompose(gone -> entering.get())
                .exceptionallyCompose(failure ->
                        Errors.isRetryable(failure) && Errors.of(failure).isIndeterminate()
                                ? runtime.retry(entering)
                                : CompletableFuture.failedFuture(failure));
    }

    /**
     * A deleted key can come back: by a request with an unknown outcome that is applied late, or by a restore. On a
     * lease that lives on, it would block its queue for ever. So the keys of such a lease are listed at intervals. One
     * is deleted if this client has used it for a lock, and no attempt uses it now.
     */
    private final class Sweeper {
        private final long lease;

        /** The names of the locks by their keys, the least recently used first. Guarded by this. */
        private final Map<Bytes, Bytes> names = new LinkedHashMap<>(4, 0.75f, true);

        Sweeper(long lease) {
            this.lease = lease;
        }

        Sweeper start(LeaseKeeper keeper) {
            keeper.whenOver(() -> sweepers.remove(lease));
            runtime.scheduler().schedule(SWEEP_INTERVAL, this::list);
            return this;
        }

        synchronized void add(Bytes key, Bytes name) {
            names.put(key, name);
            if (names.size() > SWEPT_KEYS_MAX) {
                names.remove(names.keySet().iterator().next());
            }
        }

        private synchronized Optional<Bytes> name(Bytes key) {
            return Optional.ofNullable(names.get(key));
        }

        /** After an error, the next round tries again. */
        private void list() {
            if (sweepers.containsKey(lease)) {
                var _ = leases.state(lease, true)
                        .thenAccept(state ->
                                state.keys().forEach(key -> name(key).ifPresent(name -> sweep(name, key))));
                runtime.scheduler().schedule(SWEEP_INTERVAL, this::list);
            }
        }

        private void sweep(Bytes name, Bytes key) {
            synchronized (shared) {
                if (shared.containsKey(key)) {
                    return;
                }
            }
            var _ = queue.read(key)
                    .thenAccept(found -> found.first().ifPresent(entry -> {
                        retain(key);
                        var _ = release(
                                key,
                                new Contender(
                                        name,
                                        key,
                                        lease,
                                        entry.createRevision(),
                                        found.revision(),
                                        entry.value(),
                                        false));
                    }));
        }
    }

    /** Completes when it is the turn of a contender. Gives up as soon as {@code result} is done. */
    CompletableFuture<Void> awaitTurn(Contender contender, QueueRule rule, CompletableFuture<?> result) {
        return runtime.retry(() -> {
                    var turn = queue.awaitTurn(contender, rule);
                    var _ = result.whenComplete((lock, failure) -> turn.cancel(false));
                    return turn;
                })
                .exceptionallyCompose(failure -> Errors.is(failure, ErrorCode.COMPACTED)
                        ? awaitTurn(contender, rule, result)
                        : CompletableFuture.failedFuture(failure));
    }

    /** As {@link LockQueue#find}, but retries until a member responds. */
    CompletableFuture<Optional<Long>> find(Contender contender) {
        return runtime.retry(() -> queue.find(contender));
    }

    /** Deletes the key, in one attempt. */
    private CompletableFuture<Void> leave(Contender contender) {
        return queue.leave(contender.key(), contender.createRevision()).thenApply(left -> null);
    }

    /** Counts an attempt that is about to request the key. */
    void retain(Bytes key) {
        synchronized (shared) {
            shared.computeIfAbsent(key, _ -> new Shared()).attempts++;
        }
    }

    /**
     * Ends an attempt that was counted. The last attempt deletes the key if one of them has given it up.
     *
     * @param givenUp the contender, if it has entered and has to be deleted
     * @return completes after the first attempt to delete the key, if there is one
     */
    CompletableFuture<Void> release(Bytes key, @Nullable Contender givenUp) {
        Contender left;
        var deletion = new CompletableFuture<Void>();
        synchronized (shared) {
            var users = Objects.requireNonNull(shared.get(key));
            if (givenUp != null
                    && (users.givenUp == null || givenUp.createRevision() >= users.givenUp.createRevision())) {
                users.givenUp = givenUp;
            }
            left = users.givenUp;
            if (--users.attempts > 0) {
                return CompletableFuture.completedFuture(null);
            }
            shared.remove(key);
            if (left == null) {
                return CompletableFuture.completedFuture(null);
            }
            deletions.put(key, deletion);
        }
        return delete(left, deletion);
    }

    /**
     * Deletes the key, and tries until it is gone: the contenders behind it would wait as long as its lease lives.
     * Completes with the outcome of the first attempt.
     */
    CompletableFuture<Void> delete(Contender contender) {
        var deletion = new CompletableFuture<Void>();
        deletions.put(contender.key(), deletion);
        return delete(contender, deletion);
    }

    private CompletableFuture<Void> delete(Contender contender, CompletableFuture<Void> deletion) {
        var first = leave(contender);
        var _ = first.exceptionallyCompose(failure -> Errors.isPermanent(failure)
                        ? first
                        : runtime.retry(() -> leave(contender), again -> !Errors.isPermanent(again)))
                .whenComplete((left, failure) -> {
                    deletions.remove(contender.key(), deletion);
                    deletion.complete(null);
                    if (failure != null && runtime.closed().isEmpty()) {
                        Errors.log(
                                "failed to delete the lock key "
                                        + contender.key().toStringUtf8(),
                                failure);
                    }
                });
        return first;
    }

    /** Starts a watch whose listener does not block. The application cannot delay it. */
    Watch.Watching watch(WatchRequest request, WatchListener listener) {
        return watches.watch(request, listener, runtime.scheduler().internal());
    }
}
