// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;

/**
 * Blocking calls to any member of a cluster, with generated messages. An error is a {@link KvorumException}. An
 * interrupt cancels a call. Thread-safe.
 */
public final class BlockingRpc {
    private final Supplier<RpcClient> client;
    private final Duration timeout;
    private final Consumer<Runnable> onStop;
    private final Set<CompletableFuture<?>> running = ConcurrentHashMap.newKeySet();
    private volatile boolean canceled;

    /**
     * Creates an instance. The caller closes the client.
     *
     * @param client is asked for each call, so it may connect late
     * @param timeout the default for each call
     * @param onStop registers a listener that runs when the operation is stopped
     */
    public BlockingRpc(Supplier<RpcClient> client, Duration timeout, Consumer<Runnable> onStop) {
        this.client = client;
        this.timeout = timeout;
        this.onStop = onStop;
    }

    /** Returns the default timeout. */
    public Duration timeout() {
        return timeout;
    }

    /** Returns the scheduler of the client. */
    public Scheduler scheduler() {
        return client.get().scheduler();
    }

    /** Makes a stop cancel all running and later calls, so that it does not wait for an unavailable server. */
    public void cancelOnStop() {
        onStop.accept(() -> {
            canceled = true;
            running.forEach(call -> call.cancel(false));
        });
    }

    /** Calls a method, and returns its encoded response. */
    public Bytes call(Duration time, ApiMethod method, Bytes request) {
        return await(client.get().call(method, request, CallOptions.within(time)));
    }

    /** Calls a method with the default timeout. */
    public <A> A call(ApiMethod method, Parser<A> parser, MessageLite request) {
        return parse(parser, call(timeout, method, encode(request)));
    }

    /** Like {@link #call(ApiMethod, Parser, MessageLite)}, with the limit of {@link CallOptions#PAGE}. */
    public <A> A callForPage(ApiMethod method, Parser<A> parser, MessageLite request) {
        var options = CallOptions.within(timeout).with(Map.of(CallOptions.PAGE, "true"));
        return parse(parser, await(client.get().call(method, encode(request), options)));
    }

    /** Starts a watch, which a stop closes. The caller closes it. */
    public BlockingWatch watch(WatchCreateRequest request) {
        return new BlockingWatch(client.get(), request, onStop);
    }

    /** Returns the call, which {@link #cancelOnStop} now covers. */
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    public <T> CompletableFuture<T> track(CompletableFuture<T> call) {
        running.add(call);
        var _ = call.whenComplete((response, failure) -> running.remove(call));
        if (canceled) {
            call.cancel(false);
        }
        return call;
    }

    /** Waits for a call. */
    public <T> T await(CompletableFuture<T> call) {
        try {
            return track(call).get();
        } catch (ExecutionException failed) {
            throw Errors.of(failed);
        } catch (CancellationException stopped) {
            throw new KvorumException(StatusCode.CANCELED, GoStatus.CANCELED);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            call.cancel(false);
            throw new KvorumException(StatusCode.CANCELED, GoStatus.CANCELED);
        }
    }

    /** Encodes a message. */
    public static Bytes encode(MessageLite message) {
        return Bytes.wrap(message.toByteArray());
    }

    /** Parses a response. */
    public static <A> A parse(Parser<A> parser, Bytes message) {
        try {
            return parser.parseFrom(Backing.array(message), Backing.offset(message), message.length());
        } catch (InvalidProtocolBufferException malformed) {
            throw new KvorumException(StatusCode.INTERNAL, "the response is malformed: " + malformed.getMessage());
        }
    }
}
