// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.ClientFuture;
import org.kvorum.client.rpc.ClusterHistory;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.concurrent.Uninterruptible;

/** The unary calls of one client. Their futures complete on the client's own threads, which must not block. */
@SuppressWarnings("CollectionUndefinedEquality") // a future equals only itself
public final class UnaryInvoker {
    private final RpcClient rpc;
    private final ClusterHistory history;
    private final CallOptions options;
    private final Set<CompletableFuture<?>> running = Collections.synchronizedSet(new LinkedHashSet<>());
    private volatile boolean closed;

    UnaryInvoker(RpcClient rpc, ClusterHistory history, Duration timeout) {
        this.rpc = rpc;
        this.history = history;
        this.options = CallOptions.within(timeout).with(CallOptions.REQUIRE_LEADER);
    }

    /**
     * Returns the usual options. With them, a member that is partitioned rejects immediately, and another one is tried.
     */
    public CallOptions options() {
        return options;
    }

    /** Makes a call with the usual options, and returns a future for the application. */
    public <T> CompletableFuture<T> request(ApiMethod method, WireWriter request, Function<Bytes, T> decoder) {
        return forApplication(call(method, request.toBytes(), options, false, decoder));
    }

    /** Returns a future that completes on the threads of the application. */
    public <T> CompletableFuture<T> forApplication(CompletableFuture<T> call) {
        return ClientFuture.of(call, rpc.scheduler());
    }

    /**
     * Makes a call. Canceling the future cancels it.
     *
     * @param linearizable whether the revision of the response is at least that of all earlier responses
     */
    <T> CompletableFuture<T> call(
            ApiMethod method, Bytes request, CallOptions given, boolean linearizable, Function<Bytes, T> decoder) {
        var sent = history.position();
        return track(() -> rpc.call(method, request, given), response -> {
            if (given.metadata().equals(CallOptions.REQUIRE_LEADER)) {
                history.observe(sent, response, linearizable);
            }
            return decoder.apply(response);
        });
    }

    /**
     * Makes a call that may change keys.
     *
     * @param created returns the revision that the call has created; 0 for none
     */
    <T> CompletableFuture<T> write(
            ApiMethod method, Bytes request, CallOptions given, Function<Bytes, T> decoder, ToLongFunction<T> created) {
        var revision = new CompletableFuture<Long>();
        history.writing(revision);
        var call = call(method, request, given, true, decoder);
        var _ = call.whenComplete(
                (result, failure) -> revision.complete(failure == null ? created.applyAsLong(result) : 0));
        return call;
    }

    /** Starts an operation that ends when the client is closed. */
    public <R, T> CompletableFuture<T> track(Supplier<CompletableFuture<R>> operation, Function<R, T> decoder) {
        if (closed) {
            return CompletableFuture.failedFuture(new KvorumException(ErrorCode.CLIENT_CLOSED).beforeSending());
        }
        var call = operation.get();
        running.add(call);
        if (closed) {
            call.completeExceptionally(new KvorumException(ErrorCode.CLIENT_CLOSED));
        }
        var result = new CompletableFuture<T>();
        var _ = call.thenApply(decoder).whenComplete((value, failure) -> {
            running.remove(call);
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(error(failure));
            }
        });
        // A request that its caller has canceled must not be sent later.
        var _ = result.whenComplete((value, failure) -> call.cancel(false));
        return result;
    }

    /** A request that is far too large is rejected by gRPC, before the server's own check. */
    private static KvorumException error(Throwable failure) {
        var error = Errors.of(failure);
        return error.getMessage().startsWith("grpc: received message larger than max")
                ? new KvorumException(ErrorCode.REQUEST_TOO_LARGE, error.getMessage())
                : error;
    }

    /** Waits for the running calls, because they may release a lock. */
    void awaitRunning(Duration limit) {
        Uninterruptible.await(CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new)), limit);
    }

    /** Fails the running calls and all later ones. */
    void close() {
        closed = true;
        List.copyOf(running).forEach(call -> call.completeExceptionally(new KvorumException(ErrorCode.CLIENT_CLOSED)));
    }
}
