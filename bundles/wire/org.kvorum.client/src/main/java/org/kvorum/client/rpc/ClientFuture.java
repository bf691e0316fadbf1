// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.concurrent.Futures;

/**
 * The future that an application receives. It completes on a thread of the scheduler that may block, so the application
 * cannot delay the client.
 *
 * <p>If the application completes or cancels it, or a stage that depends on it, the pending operation is canceled, as
 * with the JDK's {@code HttpClient}. If that operation acquires a resource, the same happens when {@code get} times out
 * or is interrupted. A resource that arrives afterwards is released. Both also apply to the operation that
 * {@code thenCompose} has started.
 *
 * @param <T> the type of the result
 */
public final class ClientFuture<T> extends CompletableFuture<T> {
    /** How long a {@code get} that gives up waits for the stages of a resource that is just being delivered. */
    private static final long DELIVERY_MILLIS = 100;

    private volatile Dependency dependency;

    private ClientFuture(Dependency dependency) {
        this.dependency = dependency;
    }

    /** What a future waits for. */
    private sealed interface Dependency permits Operation, Composition {
        /** Returns the operation that was started last; {@code null} if it is not one of a client. */
        @Nullable
        Operation<?, ?> current();

        /** Cancels the pending operation, or only one that acquires a resource. Returns whether it did. */
        boolean abandon(boolean onlyAcquisition);
    }

    /** A stage of {@code thenCompose}. It depends on the stage before it, and then on the result of its function. */
    private static final class Composition implements Dependency {
        private volatile @Nullable Dependency target;
        private volatile boolean abandoned;

        Composition(Dependency before) {
            target = before;
        }

        <S extends CompletionStage<?>> S follow(S inner) {
            target = inner instanceof ClientFuture<?> future ? future.dependency : null;
            if (abandoned) {
                abandon(true);
            }
            return inner;
        }

        @Override
        public @Nullable Operation<?, ?> current() {
            var now = target;
            return now == null ? null : now.current();
        }

        @Override
        public boolean abandon(boolean onlyAcquisition) {
            abandoned = true;
            var now = target;
            return now != null && now.abandon(onlyAcquisition);
        }
    }

    /** Returns the future of a request. */
    public static <T> CompletableFuture<T> of(CompletableFuture<T> source, Executor executor) {
        return new Operation<>(source, Function.<T>identity(), null).start(executor);
    }

    /** Returns the future of an operation whose result must be released. */
    public static <T> CompletableFuture<T> acquiring(
            CompletableFuture<T> source, Consumer<T> release, Executor executor) {
        return acquiring(source, Function.<T>identity(), release, executor);
    }

    /** Returns the future of an operation whose result must be released, and is converted for the application. */
    public static <S, T> CompletableFuture<T> acquiring(
            CompletableFuture<S> source, Function<S, T> conversion, Consumer<S> release, Executor executor) {
        return new Operation<>(source, conversion, release).start(executor);
    }

    /** Passes the outcome of a source to the first future of the application. */
    private static final class Operation<S, R> implements Dependency {
        private final CompletableFuture<S> source;
        private final Function<S, R> conversion;
        private final @Nullable Consumer<S> release;
        private final AtomicBoolean delivered = new AtomicBoolean();
        private final ClientFuture<R> first;
        private volatile boolean settled;

        Operation(CompletableFuture<S> source, Function<S, R> conversion, @Nullable Consumer<S> release) {
            this.source = source;
            this.conversion = conversion;
            this.release = release;
            this.first = new ClientFuture<>(this);
        }

        CompletableFuture<R> start(Executor executor) {
            if (source.isDone()) {
                deliver();
            } else {
                var _ = source.whenComplete((value, failure) -> executor.execute(this::deliver));
            }
            return first;
        }

        void deliver() {
            if (source.isDone() && !delivered.getAndSet(true)) {
                var _ = source.whenComplete((value, failure) -> {
                    if (failure != null) {
                        first.fail(Futures.unwrap(failure));
                    } else if (!first.succeed(conversion.apply(value)) && release != null) {
                        release.accept(value);
                    }
                });
                settled = true;
            }
        }

        @Override
        public Operation<S, R> current() {
            return this;
        }

        @Override
        public boolean abandon(boolean onlyAcquisition) {
            if (onlyAcquisition && release == null) {
                return false;
            }

            boolean pending = first.fail(new CancellationException("the caller has stopped waiting"));
            source.cancel(false);
            return pending;
        }
    }

    private boolean succeed(T value) {
        return super.complete(value);
    }

    private boolean fail(Throwable failure) {
        return super.completeExceptionally(failure);
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new ClientFuture<>(dependency);
    }

    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> next) {
        var composition = new Composition(dependency);
        return dependingOn(composition, super.thenCompose(value -> composition.follow(next.apply(value))));
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(Function<? super T, ? extends CompletionStage<U>> next) {
        var composition = new Composition(dependency);
        return dependingOn(composition, super.thenComposeAsync(value -> composition.follow(next.apply(value))));
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(
            Function<? super T, ? extends CompletionStage<U>> next, Executor executor) {
        var composition = new Composition(dependency);
        return dependingOn(
                composition, super.thenComposeAsync(value -> composition.follow(next.apply(value)), executor));
    }

    private static <U> CompletableFuture<U> dependingOn(Composition composition, CompletableFuture<U> stage) {
        ((ClientFuture<U>) stage).dependency = composition;
        return stage;
    }

    /**
     * Lets a future complete on the client's own threads, for a recipe: it must not depend on threads that the
     * application can block. Its stages must not block.
     */
    public static <T> CompletableFuture<T> internal(CompletableFuture<T> future) {
        if (future instanceof ClientFuture<T> own && own.dependency instanceof Operation<?, ?> operation) {
            var _ = operation.source.whenComplete((value, failure) -> operation.deliver());
        }
        return future;
    }

    /** Returns a copy that cannot cancel the operation. */
    @Override
    public CompletableFuture<T> copy() {
        var copy = new CompletableFuture<T>();
        var _ = whenComplete((value, failure) -> Futures.complete(copy, value, failure));
        return copy;
    }

    @Override
    public boolean complete(T value) {
        return cancelOperationIf(super.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return cancelOperationIf(super.completeExceptionally(failure));
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return cancelOperationIf(super.cancel(mayInterruptIfRunning));
    }

    private boolean cancelOperationIf(boolean abandoned) {
        if (abandoned) {
            dependency.abandon(false);
        }
        return abandoned;
    }

    @Override
    public T join() {
        for (var pending = undelivered(); pending != null; pending = undelivered()) {
            outcome(pending).join();
            pending.deliver();
        }
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        try {
            for (var pending = undelivered(); pending != null; pending = undelivered()) {
                outcome(pending).get();
                pending.deliver();
            }
            return super.get();
        } catch (InterruptedException e) {
            return giveUp(e);
        }
    }

    /**
     * A caller that waits without a limit delivers outcomes itself: all threads of the executor may be waiting, too.
     */
    private @Nullable Operation<?, ?> undelivered() {
        var operation = isDone() ? null : dependency.current();
        return operation == null || operation.delivered.get() ? null : operation;
    }

    private CompletableFuture<?> outcome(Operation<?, ?> operation) {
        return anyOf(operation.source, this).exceptionally(reportedByCaller -> null);
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return super.get(timeout, unit);
        } catch (InterruptedException e) {
            return giveUp(e);
        } catch (TimeoutException e) {
            return giveUp(e);
        }
    }

    /**
     * Cancels a pending acquisition. One that was delivered belongs to the stages of the application, which must still
     * run. If it has arrived just now, returns it, and keeps an interrupt.
     */
    private <E extends Exception> T giveUp(E reason) throws E, ExecutionException {
        var operation = dependency.current();
        if (dependency.abandon(true)
                || operation == null
                || operation.release == null
                || (operation.settled && !isDone())) {
            throw reason;
        }
        boolean interrupted = reason instanceof InterruptedException;
        try {
            T value = super.get(DELIVERY_MILLIS, TimeUnit.MILLISECONDS);
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
            return value;
        } catch (InterruptedException | TimeoutException e) {
            if (!interrupted && e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw reason;
        }
    }
}
