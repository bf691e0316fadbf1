// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.client.rpc.Errors;
import org.kvorum.command.KeyRange;
import org.kvorum.concurrent.Futures;
import org.slf4j.LoggerFactory;

/**
 * A key that exists as long as this process lives. If its lease is lost or it is deleted, it is written again, until
 * the registration or its client is closed.
 */
public final class Registration implements AutoCloseable {
    private final Client client;
    private final Put put;
    private final Duration ttl;
    private final Executor later;
    private final CompletableFuture<Registration> first = new CompletableFuture<>();

    /** Completes when the present attempt is over. Guarded by this. */
    private CompletableFuture<Void> attempt = new CompletableFuture<>();

    private @Nullable HeldLease lease;
    private boolean closed;

    private Registration(Client client, Put put, Duration ttl, Executor later) {
        this.client = client;
        this.put = put;
        this.ttl = ttl;
        this.later = later;
    }

    /**
     * Completes when the key is written. Fails if this first attempt does; later ones are retried.
     *
     * @param ttl how long the key stays after this process dies
     */
    public static CompletableFuture<Registration> open(Client client, String key, String value, Duration ttl) {
        return open(client, Put.of(key, value), ttl, CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS));
    }

    /**
     * Opens a registration with a timer of your own.
     *
     * @param later runs the next attempt, after a backoff
     */
    public static CompletableFuture<Registration> open(Client client, Put put, Duration ttl, Executor later) {
        var registration = new Registration(client, put, ttl, later);
        var unused = registration.first.exceptionally(failure -> {
            registration.close();
            return registration;
        });
        registration.register();
        return registration.first;
    }

    private void register() {
        var over = new CompletableFuture<Void>();
        synchronized (this) {
            if (closed) {
                return;
            }
            attempt = over;
        }
        var unused = client.leases()
                .hold(ttl)
                .thenCompose(held -> write(held, over))
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        first.complete(this);
                    } else if (!first.completeExceptionally(Futures.unwrap(failure))
                            && !first.isCompletedExceptionally()
                            && !Errors.is(failure, ErrorCode.CLIENT_CLOSED)) {
                        LoggerFactory.getLogger(Registration.class)
                                .atWarn()
                                .addKeyValue("key", put.key().toStringUtf8())
                                .addKeyValue("error", Errors.of(failure).getMessage())
                                .log("failed to register again; retrying");
                        over.complete(null);
                    }
                });
        var unusedNext = over.thenRun(() -> later.execute(this::register));
    }

    private CompletableFuture<Void> write(HeldLease held, CompletableFuture<Void> over) {
        synchronized (this) {
            lease = held;
        }
        // A lost lease is left to expire: its key may still be there, and the next attempt takes it over without a gap.
        var unused = over.thenRun(() -> {
            if (!held.lost().isDone()) {
                held.close();
            }
        });
        var unusedLoss = held.lost().thenRun(() -> over.complete(null));
        if (over.isDone()) {
            return over;
        }
        return client.keyValue().put(put.lease(held.id())).thenAccept(written -> {
            var request =
                    WatchRequest.of(KeyRange.single(put.key())).deletesOnly().from(written.revision() + 1);
            var watching = client.watch().watch(request, new WatchListener() {
                @Override
                public void changed(long revision, List<KeyEvent> events) {
                    over.complete(null);
                }

                /** The key may have been deleted unseen. Writing it again leaves no gap. */
                @Override
                public void compacted(long fromRevision, long nextRevision) {
                    var unusedPut = client.keyValue().put(put.lease(held.id())).exceptionally(failure -> {
                        over.complete(null);
                        return written;
                    });
                }
            });
            var unusedEnd = over.thenRun(watching::close);
        });
    }

    /** Ends the registration; completes when its key is deleted. */
    public CompletableFuture<Void> release() {
        CompletableFuture<Void> over;
        HeldLease last;
        synchronized (this) {
            closed = true;
            over = attempt;
            last = lease;
        }
        var released = last == null ? CompletableFuture.<Void>completedFuture(null) : last.release();
        over.complete(null);
        return released;
    }

    /** As {@link #release()}, without waiting for it. */
    @Override
    public void close() {
        var unused = release();
    }
}
