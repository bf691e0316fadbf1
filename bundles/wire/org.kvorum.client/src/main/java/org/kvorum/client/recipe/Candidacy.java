// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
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
    private final Function<HeldLock, Term> terms;
    private final CompletableFuture<KvorumException> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> resigned = new CompletableFuture<>();
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Writes the fields below. It runs no code of the application, which therefore cannot delay it. */
    private final Executor serial;

    private volatile CompletableFuture<HeldLock> campaign = new CompletableFuture<>();
    private volatile @Nullable Term term;
    private int failures;

    /**
     * Is notified when the candidate gains and loses leadership. The calls alternate and do not overlap, unless
     * {@link #elected} ignores an interrupt. For work that blocks, {@link Election#whileLeader} is simpler.
     */
    @ConsumerType
    public interface Listener {
        /**
         * Starts the work of the leader. Guard its writes with {@link HeldLock#condition()}. If this method throws, the
         * candidate resigns and campaigns again.
         *
         * <p>If it is still running when the leadership ends, its thread is interrupted. If it has not returned 100 ms
         * later, {@link #deposed} is called meanwhile, and once more when it has returned.
         */
        void elected(HeldLock leadership);

        /**
         * Stops the work of the leader. After {@link Candidacy#close()}, the next leader is elected when this method
         * has returned, or after the TTL. After a loss, another leader may already be working.
         */
        void deposed();
    }

    /** The work of a leader; see {@link Election#whileLeader}. */
    @ConsumerType
    @FunctionalInterface
    public interface Job {
        /** Works until the thread is interrupted. Guard the writes with {@link HeldLock#condition()}. */
        void run(HeldLock leadership) throws Exception;
    }

    Candidacy(Client client, LockRequest request, Function<HeldLock, Term> terms) {
        this.client = client;
        this.runtime = ClientRuntime.of(client);
        this.request = request;
        this.terms = terms;
        this.serial = new SerialExecutor(runtime.scheduler().internal());
    }

    Candidacy start() {
        serial.execute(this::campaign);
        return this;
    }

    /** Returns whether this candidate is the leader, as far as it knows; see {@link HeldLock#isHeld()}. */
    public boolean isLeader() {
        var current = term;
        return current != null && current.isLeading();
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
        campaign = ClientFuture.internal(client.locks().lock(request));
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

    private void lead(HeldLock lock) {
        if (closed.get() || !lock.isHeld()) {
            lock.close();
            campaignAgain();
            return;
        }
        var next = terms.apply(lock);
        term = next;
        var _ = next.over()
                .thenAcceptAsync(
                        failed -> {
                            failures = failed ? failures : 0;
                            if (runtime.closed().isEmpty()) {
                                lock.close();
                            }
                            campaignAgain();
                        },
                        serial);
        next.start();
    }

    /** Leaves the election. Completes when a leader has stopped its work and has released its leadership. */
    public CompletableFuture<Void> release() {
        if (!closed.getAndSet(true)) {
            var withdrawn = new CompletableFuture<Void>();
            runtime.finishBeforeClose(withdrawn);
            Runnable withdraw = () -> {
                withdraw();
                withdrawn.complete(null);
            };
            // Work that does not stop must not keep the leadership for ever.
            var limit = runtime.scheduler().schedule(request.ttl(), withdraw);
            serial.execute(() -> {
                var current = term;
                var stopped = current == null ? CompletableFuture.completedFuture(false) : current.stop();
                var _ = stopped.thenRun(() -> {
                    limit.cancel();
                    withdraw.run();
                });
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
