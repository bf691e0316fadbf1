// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.spi.Watches;

/** The unary calls of one client. Their futures complete on threads that the application may block. */
@SuppressWarnings("CollectionUndefinedEquality") // a future equals only itself
final class UnaryInvoker {
    private final RpcClient rpc;
    private final Watches watches;
    private final CallOptions options;
    private final Set<CompletableFuture<Bytes>> running = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    UnaryInvoker(RpcClient rpc, Watches watches, Duration timeout) {
        this.rpc = rpc;
        this.watches = watches;
        this.options = CallOptions.within(timeout).with(CallOptions.REQUIRE_LEADER);
    }

    /**
     * Returns the usual options. With them, a member that is partitioned rejects immediately, and another one is tried.
     */
    CallOptions options() {
        return options;
    }

    <T> CompletableFuture<T> call(ApiMethod method, Bytes request, CallOptions given, Function<Bytes, T> decoder) {
        if (closed) {
            return CompletableFuture.failedFuture(new KvorumException(ErrorCode.CLIENT_CLOSED).beforeSending());
        }
        var call = method.writes() && !given.idempotent()
                ? rpc.callAfter(watches.started(), method, request, given)
                : rpc.call(method, request, given);
        running.add(call);
        if (closed) {
            call.completeExceptionally(new KvorumException(ErrorCode.CLIENT_CLOSED));
        }
        var result = new CompletableFuture<T>();
        // A request that its caller has cancelled must not be sent later.
        var unusedEnd = result.whenComplete((value, failure) -> call.cancel(false));
        var unused = call.whenComplete((response, failure) -> running.remove(call))
                .thenApplyAsync(decoder, rpc.scheduler())
                .whenComplete((value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        rpc.scheduler().execute(() -> result.completeExceptionally(error(failure)));
                    }
                });
        return result;
    }

    /** A request that is far too large is rejected by gRPC, before the server's own check. */
    private static KvorumException error(Throwable failure) {
        var error = Errors.of(failure);
        return error.getMessage().startsWith("grpc: received message larger than max")
                ? new KvorumException(ErrorCode.REQUEST_TOO_LARGE, error.getMessage())
                : error;
    }

    /**
     * Gives the running calls a short time to complete, because they may release a lock. Then fails them and all later
     * ones.
     */
    void close(Duration waitLimit) {
        var all = CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new));
        all.exceptionally(failure -> null)
                .completeOnTimeout(null, waitLimit.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        closed = true;
        running.forEach(call -> call.completeExceptionally(new KvorumException(ErrorCode.CLIENT_CLOSED)));
    }
}
