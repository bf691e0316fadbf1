// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.ConnectionState;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.concurrent.Cancellable;

/**
 * Knows whether the cluster serves a client. Every response of a member with a leader shows that it does. A probe
 * decides after a failure, and while the client is disconnected or has a listener. Thread-safe.
 */
public final class ConnectionMonitor {
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(2);

    private final Scheduler scheduler;
    private volatile Supplier<CompletableFuture<Boolean>> probe = () -> CompletableFuture.completedFuture(true);
    private volatile ConnectionState state = ConnectionState.CONNECTING;
    private volatile long servedNanos;

    /** Orders the changes, and their notices. The fields below belong to it. */
    private final Executor serial = new SerialExecutor(Runnable::run);

    private final Set<Consumer<ConnectionState>> observers = new LinkedHashSet<>();
    private int listeners;
    private boolean probing;
    private Cancellable timer = () -> {};

    ConnectionMonitor(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Sets the probe, which completes with whether the cluster serves the client. Call it before the client is used.
     */
    public void probeWith(Supplier<CompletableFuture<Boolean>> request) {
        probe = request;
    }

    /** Returns the state. If there was no recent response, a probe starts. */
    public ConnectionState state() {
        if (state == ConnectionState.CONNECTING || scheduler.nanos() - servedNanos > PROBE_INTERVAL.toNanos()) {
            doubt();
        }
        return state;
    }

    /** Records a response of a member that has a leader. */
    void served() {
        servedNanos = scheduler.nanos();
        if (state != ConnectionState.CONNECTED) {
            serial.execute(() -> change(ConnectionState.CONNECTED));
        }
    }

    /** Starts a probe, unless one is running. */
    public void doubt() {
        serial.execute(() -> {
            if (!probing && state != ConnectionState.CLOSED) {
                probing = true;
                timer.cancel();
                long before = servedNanos;
                var _ = probe.get()
                        .whenComplete(
                                (serves, failure) -> serial.execute(() -> probed(failure == null && serves, before)));
            }
        });
    }

    private void probed(boolean serves, long servedBefore) {
        probing = false;
        if (serves) {
            servedNanos = scheduler.nanos();
        }
        change(serves || servedNanos != servedBefore ? ConnectionState.CONNECTED : ConnectionState.DISCONNECTED);
        if (state != ConnectionState.CLOSED && (!serves || listeners > 0)) {
            timer = scheduler.schedule(PROBE_INTERVAL, this::doubt);
        }
    }

    private void change(ConnectionState next) {
        if (state != next && state != ConnectionState.CLOSED) {
            state = next;
            observers.forEach(observer -> observer.accept(next));
        }
    }

    /** Passes the state and each change to an observer, which must not block. That causes no probes. */
    public Client.Subscription observe(Consumer<ConnectionState> observer) {
        serial.execute(() -> {
            observers.add(observer);
            observer.accept(state);
        });
        return () -> serial.execute(() -> observers.remove(observer));
    }

    /** See {@link Client#onConnectionState}. */
    Client.Subscription listen(Consumer<ConnectionState> listener) {
        Objects.requireNonNull(listener, "listener");
        var calls = new SerialExecutor(scheduler.urgent());
        var removed = new AtomicBoolean();
        var observing = observe(next -> calls.execute(() -> {
            if (!removed.get()) {
                listener.accept(next);
            }
        }));
        serial.execute(() -> listeners++);
        doubt();
        return () -> {
            if (!removed.getAndSet(true)) {
                observing.close();
                serial.execute(() -> listeners--);
            }
        };
    }

    void close() {
        serial.execute(() -> {
            timer.cancel();
            change(ConnectionState.CLOSED);
        });
    }
}
