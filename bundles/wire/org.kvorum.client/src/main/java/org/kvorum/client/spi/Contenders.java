// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.Watch;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.command.KeyRange;

/**
 * The keys of one client in the queues of all locks. Attempts with one lease share a key, which is deleted when the
 * last of them gives up. Requests whose failure would block a queue are retried here.
 */
final class Contenders {
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(1);

    private final LockQueue queue;
    private final Watch watch;
    private final Scheduler scheduler;

    /** The attempts that share a key or request it. Guarded by itself. */
    private final Map<Bytes, Shared> shared = new HashMap<>();

    /** The keys that are being deleted. A lease may enter again only afterwards, or the delete would remove its key. */
    private final Map<Bytes, CompletableFuture<Void>> deletions = new ConcurrentHashMap<>();

    /** The attempts that share one key. */
    private static final class Shared {
        private int attempts;

        /** What one attempt has given up while others still wanted it. */
        private @Nullable Contender givenUp;
    }

    Contenders(LockQueue queue, Watch watch, Scheduler scheduler) {
        this.queue = queue;
        this.watch = watch;
        this.scheduler = scheduler;
    }

    /**
     * Enters a queue. After an unknown outcome it retries until the outcome is known, so that no key stays there
     * without an owner.
     */
    CompletableFuture<Contender> enter(Bytes name, HeldLease lease, Bytes value) {
        Supplier<CompletableFuture<Contender>> entering = () -> queue.enter(name, lease.id(), value);
        return deletions
                .getOrDefault(LockQueue.key(name, lease.id()), CompletableFuture.completedFuture(null))
                .thenCompose(gone -> entering.get())
                .exceptionallyCompose(failure ->
                        Errors.isRetryable(failure) && Errors.of(failure).isIndeterminate()
                                ? retry(entering)
                                : CompletableFuture.failedFuture(failure));
    }

    /** Completes when no other contender is before this one. Gives up as soon as {@code result} is done. */
    CompletableFuture<Void> awaitTurn(Contender contender, CompletableFuture<?> result) {
        return retry(() -> {
                    var turn = queue.awaitTurn(contender);
                    var unused = result.whenComplete((lock, failure) -> turn.cancel(false));
                    return turn;
                })
                .exceptionallyCompose(failure -> Errors.is(failure, ErrorCode.COMPACTED)
                        ? awaitTurn(contender, result)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Returns whether the key is still there, and retries until a member responds. */
    CompletableFuture<Boolean> isThere(Contender contender) {
        return retry(() -> queue.find(contender)).thenApply(Optional::isPresent);
    }

    /** Deletes the key, in one attempt. */
    CompletableFuture<Void> leave(Contender contender) {
        return queue.leave(contender.key(), contender.createRevision()).thenApply(left -> null);
    }

    /** Counts an attempt that is about to request the key. */
    void retain(Bytes key) {
        synchronized (shared) {
            shared.computeIfAbsent(key, unused -> new Shared()).attempts++;
        }
    }

    /**
     * Ends an attempt that was counted. The last attempt deletes the key if one of them has given it up.
     *
     * @param givenUp the contender, if it has entered and has to be deleted
     */
    void release(Bytes key, @Nullable Contender givenUp) {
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
                return;
            }
            shared.remove(key);
            if (left == null) {
                return;
            }
            deletions.put(key, deletion);
        }
        delete(left, deletion);
    }

    /** Deletes the key, and tries until it is gone: the contenders behind it would wait as long as its lease lives. */
    void delete(Contender contender) {
        var deletion = new CompletableFuture<Void>();
        deletions.put(contender.key(), deletion);
        delete(contender, deletion);
    }

    private void delete(Contender contender, CompletableFuture<Void> deletion) {
        var unused = retry(() -> leave(contender)).whenComplete((left, failure) -> {
            deletions.remove(contender.key(), deletion);
            deletion.complete(null);
        });
    }

    /** Retries an idempotent request, with a backoff, while its errors are transient. */
    private <T> CompletableFuture<T> retry(Supplier<CompletableFuture<T>> request) {
        var result = new CompletableFuture<T>();
        retry(request, 0, result);
        return result;
    }

    private <T> void retry(Supplier<CompletableFuture<T>> request, int failures, CompletableFuture<T> result) {
        var unused = request.get().whenComplete((response, failure) -> {
            if (failure == null) {
                result.complete(response);
            } else if (Errors.isRetryable(failure)) {
                scheduler.schedule(
                        scheduler.backoff(failures, BACKOFF_MAX), () -> retry(request, failures + 1, result));
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    /** Begins to watch for the deletion of a contender's key. */
    Watch.Watching watchDeletion(Contender contender, WatchListener listener) {
        return watch.watch(
                WatchRequest.of(KeyRange.single(contender.key())).deletesOnly().from(contender.revision() + 1),
                listener);
    }
}
