// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.rpc.ClientFuture;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.spi.ClientRuntime;
import org.kvorum.concurrent.Futures;

/**
 * A key that exists as long as this process lives. If its lease is lost or it is deleted, it is written again, until
 * the registration or its client is closed, or an error is permanent.
 */
public final class Registration implements AutoCloseable {
    /** If another program deletes the key again and again, it is written only a few times per second. */
    private static final int BACKOFF_STEPS_MIN = 4;

    private final Client client;
    private final Put put;
    private final Duration ttl;
    private final ClientRuntime runtime;
    private final CompletableFuture<KvorumException> ended = new CompletableFuture<>();
    private final CompletableFuture<Registration> first = new CompletableFuture<>();

    /** Completes when the present attempt is over. Guarded by this. */
    private CompletableFuture<Void> attempt = new CompletableFuture<>();

    private @Nullable HeldLease lease;
    private boolean closed;
    private int failures;

    private Registration(Client client, Put put, Duration ttl) {
        this.client = client;
        this.put = put;
        this.ttl = ttl;
        this.runtime = ClientRuntime.of(client);
    }

    /**
     * Completes when the key is written. Fails if this first attempt does; later ones are retried.
     *
     * @param ttl how long the key stays after this process dies
     */
    public static CompletableFuture<Registration> open(Client client, String key, String value, Duration ttl) {
        return open(client, Put.of(key, value), ttl);
    }

    /** Registers a key that need not be text; see {@link #open(Client, String, String, Duration)}. */
    public static CompletableFuture<Registration> open(Client client, Put put, Duration ttl) {
        var registration = new Registration(client, put, ttl);
        var _ = registration.first.exceptionally(failure -> {
            registration.close();
            return registration;
        });
        registration.register();
        return ClientFuture.acquiring(registration.first, Registration::close, registration.runtime.scheduler());
    }

    /**
     * Returns a future that completes with the reason if the key is not written again, although the registration is
     * open: after a permanent error, such as a missing permission, or because the client was closed.
     */
    public CompletableFuture<KvorumException> ended() {
        return ClientFuture.of(ended.copy(), runtime.scheduler());
    }

    private void register() {
        var over = new CompletableFuture<Void>();
        synchronized (this) {
            if (closed) {
                return;
            }
            attempt = over;
        }
        var _ = ClientFuture.internal(client.leases().hold(ttl))
                .thenCompose(held -> write(held, over))
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        succeeded();
                        first.complete(this);
                    } else if (!first.completeExceptionally(Futures.unwrap(failure)) && failed(failure)) {
                        over.complete(null);
                    }
                });
        var _ = over.thenRun(this::registerLater);
    }

    private synchronized void succeeded() {
        failures = 0;
    }

    /** Returns whether the registration was still open. Only the first of several failures is logged. */
    private boolean failed(Throwable failure) {
        var fatal = runtime.fatal(failure);
        boolean repeated;
        synchronized (this) {
            if (closed) {
                return false;
            }
            closed = fatal.isPresent();
            repeated = failures++ > 0;
        }
        if (runtime.closed().isEmpty() && (fatal.isPresent() || !repeated)) {
            Errors.log(
                    "failed to register " + put.key().toStringUtf8() + " again"
                            + (fatal.isPresent() ? "; giving up" : "; retrying"),
                    failure);
        }
        fatal.ifPresent(ended::complete);
        return true;
    }

    private synchronized void registerLater() {
        if (!closed) {
            runtime.afterBackoff(failures + BACKOFF_STEPS_MIN, this::register);
        }
    }

    private CompletableFuture<Void> write(HeldLease held, CompletableFuture<Void> over) {
        synchronized (this) {
            lease = held;
        }
        // A lost lease is left to expire: its key may still be there, and the next attempt takes it over without a gap.
        var _ = over.thenRun(() -> {
            if (held.isHeld()) {
                held.close();
            }
        });
        var _ = held.lost().thenRun(() -> over.complete(null));
        if (over.isDone()) {
            return over;
        }
        return ClientFuture.internal(client.keyValue().put(put.lease(held.id())))
                .thenAccept(written -> {
                    var request = WatchRequest.of(KeyRange.single(put.key()))
                            .deletesOnly()
                            .from(written.revision() + 1);
                    var watching = client.watch().watch(request, new WatchListener() {
                        @Override
                        public void changed(long revision, List<KeyEvent> events) {
                            over.complete(null);
                        }

                        // The key may have been deleted unseen. Writing it again leaves no gap.
                        @Override
                        public void compacted(long fromRevision, long nextRevision) {
                            var _ = client.keyValue().put(put.lease(held.id())).exceptionally(failure -> {
                                over.complete(null);
                                return written;
                            });
                        }

                        // Without the permission to read the key, the registration still follows its lease.
                        @Override
                        public void ended(KvorumException reason) {
                            if (reason.code() != ErrorCode.PERMISSION_DENIED) {
                                over.complete(null);
                            } else {
                                WatchListener.super.ended(reason);
                            }
                        }
                    });
                    var _ = over.thenRun(watching::close);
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
        var _ = release();
    }
}
