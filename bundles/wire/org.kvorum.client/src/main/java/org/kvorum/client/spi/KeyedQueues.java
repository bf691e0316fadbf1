// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.SerialExecutor;

/** Lets asynchronous operations with equal keys run one at a time, in order. Thread-safe. */
public final class KeyedQueues {
    /** The end of the last operation of each key. */
    private final Map<Object, CompletableFuture<Boolean>> last = new ConcurrentHashMap<>();

    /** Starts operations without recursion: many may end at once. */
    private final Executor trampoline = new SerialExecutor(Runnable::run);

    /**
     * Starts an operation when those before it have ended. If one of them has waited for the cluster in vain, all that
     * are queued start together, so that their timeouts do not add up.
     *
     * @param operation must not block
     */
    public void run(Object key, Supplier<CompletableFuture<?>> operation) {
        var timedOut = new CompletableFuture<Boolean>();
        var before = Objects.requireNonNullElse(last.put(key, timedOut), CompletableFuture.completedFuture(false));
        Consumer<Boolean> passOn = outage -> {
            last.remove(key, timedOut);
            timedOut.complete(outage);
        };
        var _ = before.thenAcceptAsync(
                outage -> {
                    if (outage) {
                        passOn.accept(true);
                    }
                    var _ = operation
                            .get()
                            .whenComplete((_, failure) -> passOn.accept(failure != null && isTimeout(failure)));
                },
                trampoline);
    }

    private static boolean isTimeout(Throwable failure) {
        return Stream.of(ErrorCode.UNREACHABLE, ErrorCode.NO_LEADER, ErrorCode.DEADLINE_EXCEEDED, ErrorCode.TIMEOUT)
                .anyMatch(code -> Errors.is(failure, code));
    }
}
