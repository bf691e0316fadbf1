// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.LockRequest;
import org.kvorum.client.rpc.ClientFuture;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.spi.ClientRuntime;
import org.kvorum.concurrent.Futures;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A candidate that stays in an {@link Election} until it is closed. After it has lost leadership, it campaigns again.
 * Thread-safe.
 */
public final class Candidacy implements AutoCloseable {
    private final Client client;
    private final ClientRuntime runtime;
    private final LockRequest request;
    private final Listener listener;
    private final CompletableFuture<KvorumException> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> resigned = new CompletableFuture<>();
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Calls the listener, and writes the fields below. */
    private final Executor serial;

    private volatile CompletableFuture<HeldLock> campaign = new CompletableFuture<>();
    private volatile @Nullable HeldLock leadership;
    private int failures;

    /** Is notified when the candidate gains and loses leadership. The calls alternate, and never overlap. */
    @ConsumerType
    public interface Listener {
        /**
         * Starts the work of the leader, and returns. Guard its writes with {@link HeldLock#condition()}. If this
         * method throws, the candidate resigns and campaigns again.
         */
        void elected(HeldLock leadership);

        /**
         * Stops the work of the leader. After {@link Candidacy#close()}, the next leader is elected when this method
         * has returned, or after the TTL. After a loss, another leader may already be working.
         */
        void deposed();
    }

    Candidacy(Client client, LockRequest request, Listener listener) {
        this.client = client;
        this.runtime = ClientRuntime.of(client);
        this.request = request;
        this.listener = Objects.requireNonNull(listener, "listener");
        this.serial = new SerialExecutor(runtime.scheduler().listeners());
    }

    Candidacy start() {
        serial.execute(this::campaign);
        return this;
    }

    /** Returns whether this candidate is the leader, as far as it knows; see {@link HeldLock#isHeld()}. */
    public boolean isLeader() {
        var lock = leadership;
        return lock != null && lock.isHeld();
    }

    /**
     * Returns a future that completes with the reason if the candidate gives up without being closed: after a permanent
     * error, such as a missing permission, or because the client was closed.
     */
    public CompletableFuture<KvorumException> ended() {
        return ClientFuture.of(ended.copy(), runtime.scheduler());
    }

    private void campaign() {
        if (closed.get()) {
            return;
        }
        campaign = client.locks().lock(request);
        var _ = campaign.whenCompleteAsync(
                (lock, failure) -> {
                    if (failure == null) {
                        lead(lock);
                    } else if (!closed.get()) {
                        runtime.fatal(failure).ifPresentOrElse(this::end, () -> {
                            if (failures == 0) {
                                Errors.log(
                                        "failed to campaign in the election "
                                                + request.name().toStringUtf8() + "; retrying",
                                        failure);
                            }
                            campaignAgain();
                        });
                    }
                },
                serial);
    }

    private void campaignAgain() {
        runtime.afterBackoff(failures++, () -> serial.execute(this::campaign));
    }

    private void end(KvorumException reason) {
        ended.complete(reason);
        if (runtime.closed().isEmpty()) {
            Errors.log("the candidate has left the election " + request.name().toStringUtf8(), reason);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void lead(HeldLock lock) {
        if (closed.get() || !lock.isHeld()) {
            lock.close();
            campaignAgain();
            return;
        }
        leadership = lock;
        Runnable resign = () -> {
            if (leadership == lock) {
                depose();
                if (runtime.closed().isEmpty()) {
                    lock.close();
                }
                campaignAgain();
            }
        };
        var _ = lock.lost().thenRunAsync(resign, serial);
        if (call(() -> listener.elected(lock))) {
            failures = 0;
        } else {
            resign.run();
        }
    }

    private void depose() {
        leadership = null;
        var _ = call(listener::deposed);
    }

    private boolean call(Runnable listening) {
        try {
            listening.run();
            return true;
        } catch (RuntimeException | Error e) {
            Errors.log("the listener of the election " + request.name().toStringUtf8() + " failed", e);
            return false;
        }
    }

    /** Leaves the election. Completes when a leader was deposed and has released its leadership. */
    public CompletableFuture<Void> release() {
        if (!closed.getAndSet(true)) {
            // A listener that blocks must not keep the leadership for ever.
            var limit = runtime.scheduler().schedule(request.ttl(), this::withdraw);
            serial.execute(() -> {
                if (leadership != null) {
                    depose();
                }
                limit.cancel();
                withdraw();
            });
        }
        return ClientFuture.of(resigned.copy(), runtime.scheduler());
    }

    private void withdraw() {
        var last = campaign;
        last.cancel(false);
        var released = last.isCompletedExceptionally()
                ? CompletableFuture.<Void>completedFuture(null)
                : last.join().release();
        var _ = released.whenComplete((done, failure) -> Futures.complete(resigned, null, failure));
    }

    /** As {@link #release()}, without waiting for it. */
    @Override
    public void close() {
        var _ = release();
    }
}
