// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Put;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.spi.ClientRuntime;

/**
 * Keeps a recipe open, for a component that has no caller to report an error to. It opens the recipe again after any
 * failure, also a permanent one, because a permission may be granted later. It stops when it or the client is closed.
 * Thread-safe.
 *
 * @param <T> the type of the recipe
 */
public final class RecipeSupervisor<T> implements AutoCloseable {
    private static final int BACKOFF_STEPS_MIN = 5;

    private final ClientRuntime runtime;
    private final Supplier<CompletableFuture<T>> opening;
    private final Function<T, CompletableFuture<KvorumException>> ended;
    private final Consumer<T> closing;
    private final Consumer<KvorumException> failed;

    /** This object's monitor guards all state. */
    private CompletableFuture<T> attempt = new CompletableFuture<>();

    private Consumer<T> opened = recipe -> {};
    private @Nullable ErrorCode reported;
    private int failures;
    private boolean closed;

    private RecipeSupervisor(
            Client client,
            Supplier<CompletableFuture<T>> opening,
            Function<T, CompletableFuture<KvorumException>> ended,
            Consumer<T> closing,
            Consumer<KvorumException> failed) {
        this.runtime = ClientRuntime.of(client);
        this.opening = opening;
        this.ended = ended;
        this.closing = closing;
        this.failed = failed;
    }

    /**
     * Returns a supervisor of a registration, which {@link #start} opens.
     *
     * @param failed receives each error that differs from the one before
     */
    public static RecipeSupervisor<Registration> register(
            Client client, Put put, Duration ttl, Consumer<KvorumException> failed) {
        return new RecipeSupervisor<>(
                client, () -> Registration.open(client, put, ttl), Registration::ended, Registration::close, failed);
    }

    /**
     * Keeps a cache open, and reports all its entries: when it has read them, and after each change.
     *
     * @param changed is called one call at a time, and may block. It may get the state of a later change
     * @param failed receives each error that differs from the one before
     */
    public static RecipeSupervisor<PrefixCache> follow(
            Client client, String prefix, Consumer<List<KvEntry>> changed, Consumer<KvorumException> failed) {
        var serial = new SerialExecutor(ClientRuntime.of(client).scheduler().listeners());
        var pending = new AtomicReference<@Nullable PrefixCache>();
        Consumer<PrefixCache> report = cache -> {
            if (pending.getAndSet(cache) == null) {
                serial.execute(() -> changed.accept(
                        Objects.requireNonNull(pending.getAndSet(null)).lastEntries()));
            }
        };
        Supplier<CompletableFuture<PrefixCache>> opening = () -> PrefixCache.start(
                        client,
                        KeyRange.prefix(Bytes.utf8(prefix)),
                        cache -> (revision, events) -> report.accept(cache))
                .whenReady(cache -> cache);
        return new RecipeSupervisor<>(client, opening, PrefixCache::ended, PrefixCache::close, failed).start(report);
    }

    /** Starts the first attempt, and returns this object. The action runs each time the recipe was opened. */
    public RecipeSupervisor<T> start(Consumer<T> whenOpened) {
        synchronized (this) {
            opened = whenOpened;
        }
        open();
        return this;
    }

    private synchronized void open() {
        if (closed || runtime.closed().isPresent()) {
            return;
        }
        attempt = opening.get();
        var action = opened;
        var _ = attempt.whenCompleteAsync(
                (recipe, failure) -> {
                    if (failure != null) {
                        retry(Errors.of(failure));
                    } else if (succeeded()) {
                        var _ = ended.apply(recipe).thenAccept(this::retry);
                        new SerialExecutor(Runnable::run).execute(() -> action.accept(recipe));
                    }
                },
                runtime.scheduler().listeners());
    }

    private synchronized boolean succeeded() {
        reported = null;
        failures = 0;
        return !closed;
    }

    private synchronized void retry(KvorumException reason) {
        if (!closed && runtime.closed().isEmpty()) {
            runtime.afterBackoff(BACKOFF_STEPS_MIN + failures++, this::open);
            if (reported != reason.code()) {
                reported = reason.code();
                failed.accept(reason);
            }
        }
    }

    /** Closes the recipe, or cancels its opening. */
    @Override
    public synchronized void close() {
        closed = true;
        if (!attempt.cancel(false)) {
            var _ = attempt.thenAccept(closing);
        }
    }
}
