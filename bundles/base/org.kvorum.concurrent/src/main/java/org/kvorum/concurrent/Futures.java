// SPDX-License-Identifier: Apache-2.0
package org.kvorum.concurrent;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Functions for futures and their failures. */
public final class Futures {
    private Futures() {}

    /** Returns {@code source.thenApply(function)}, except that cancelling the result also cancels the source. */
    public static <T, R> CompletableFuture<R> map(CompletableFuture<T> source, Function<T, R> function) {
        var result = source.thenApply(function);
        var _ = result.whenComplete((value, failure) -> source.cancel(false));
        return result;
    }

    /** Runs the job on this thread, and completes the future with its result or its exception. */
    public static <T> void complete(CompletableFuture<T> result, Callable<T> job) {
        T value;
        try {
            value = job.call();
        } catch (Exception e) {
            result.completeExceptionally(e);
            return;
        }
        result.complete(value);
    }

    /** Completes the future with the failure, or with the value if there is no failure. */
    public static <T> void complete(CompletableFuture<T> result, @Nullable T value, @Nullable Throwable failure) {
        if (failure == null) {
            result.complete(value);
        } else {
            result.completeExceptionally(failure);
        }
    }

    /** Returns the failure without the {@link CompletionException}s and {@link ExecutionException}s around it. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** Returns a function that discards a result, for a future of {@code Void}. */
    @SuppressWarnings("NullAway") // null is the only value of Void
    public static <T> Function<T, Void> toVoid() {
        return _ -> null;
    }
}
