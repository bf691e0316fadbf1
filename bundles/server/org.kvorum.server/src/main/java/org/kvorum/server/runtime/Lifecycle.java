// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.RequestException;

/**
 * Whether a member has begun to work, has failed or is closed. Also tracks its pending responses: a closed loop drops
 * its tasks, and no caller may wait forever for them. Thread-safe.
 */
public final class Lifecycle {
    private final Consumer<Throwable> failure;
    private final AtomicBoolean failed = new AtomicBoolean();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean participating;
    private volatile Runnable onFailure = () -> {};

    private final AtomicLong requests = new AtomicLong();
    private final Map<Long, CompletableFuture<?>> pending = new ConcurrentHashMap<>();
    private volatile boolean ended;

    /** Creates the life cycle; {@code failure} is called once if the member fails and must stop. */
    public Lifecycle(Consumer<Throwable> failure) {
        this.failure = failure;
    }

    /** Records that the member may send messages to others from now on. */
    public void participate() {
        participating = true;
    }

    /** Returns whether the member may have sent messages to others. */
    public boolean isParticipating() {
        return participating;
    }

    /** Sets a task that runs when the member fails, before the failure is reported. */
    public void onFailure(Runnable task) {
        onFailure = task;
    }

    /** Stops serving requests after a fatal error. Only the first call has an effect. */
    public void fail(Throwable cause) {
        if (failed.compareAndSet(false, true)) {
            onFailure.run();
            failure.accept(cause);
        }
    }

    /** Records that the member begins to stop. Returns whether this is the first call. */
    public boolean beginClosing() {
        return closed.compareAndSet(false, true);
    }

    public boolean isClosed() {
        return closed.get();
    }

    /** Returns whether the member no longer accepts requests, because it has failed or is closed. */
    public boolean isStopped() {
        return closed.get() || failed.get();
    }

    /** Tracks a response until it is complete, and returns it. */
    public <T> CompletableFuture<T> track(CompletableFuture<T> response) {
        if (response.isDone()) {
            return response;
        }
        long number = requests.incrementAndGet();
        pending.put(number, response);
        var _ = response.whenComplete((value, error) -> pending.remove(number));
        // Read this after adding the response: either failPending() sees the response or we see the end. Do not
        // reorder.
        if (ended) {
            stopped(response);
        }
        return response;
    }

    /** Fails every pending response, and every later one, with {@link ErrorCode#STOPPED}. */
    public void failPending() {
        ended = true;
        pending.values().forEach(Lifecycle::stopped);
    }

    private static void stopped(CompletableFuture<?> response) {
        response.completeExceptionally(new RequestException(ErrorCode.STOPPED));
    }
}
