// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.kvorum.admin.BlockingRpc;
import org.kvorum.admin.BlockingWatch;
import org.kvorum.admin.GoStatus;
import org.kvorum.admin.ResponseQueue;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Connections;
import org.kvorum.cli.Stop;
import org.kvorum.client.net.HttpGetResponse;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;

/**
 * Blocking calls with generated messages. Each failed attempt is logged, as by etcd's Go client. An interrupt cancels a
 * call. Methods that take no exit code for it throw a {@link KvorumException} for an error. Thread-safe.
 */
public final class BlockingClient implements AutoCloseable {
    /** As a timeout: none. */
    public static final Duration PATIENT = Duration.ZERO;

    private final Connections connections;
    private final Duration timeout;
    private final int requestBytesMax;
    private final ClientLog log;
    private final Stop stop;
    private final BlockingRpc calls;
    private final AtomicBoolean warns = new AtomicBoolean();

    /**
     * Creates a client.
     *
     * @param requestBytesMax larger requests are rejected without being sent
     */
    BlockingClient(Connections connections, Duration timeout, int requestBytesMax, ClientLog log, Stop stop) {
        this.connections = connections;
        this.timeout = timeout.isZero() ? Duration.ofNanos(1) : timeout;
        this.requestBytesMax = requestBytesMax;
        this.log = log;
        this.stop = stop;
        this.calls = new BlockingRpc(connections::any, this.timeout, stop::onStop);
    }

    public List<String> endpoints() {
        return connections.endpoints();
    }

    public HttpGetResponse page(String endpoint, String path) throws IOException {
        return connections.page(endpoint, path);
    }

    /** Returns {@code --command-timeout}. */
    public Duration timeout() {
        return timeout;
    }

    /** Returns {@code --max-request-bytes}. */
    public int requestBytesMax() {
        return requestBytesMax;
    }

    /** Returns the client of any server, for calls without a deadline. */
    public RpcClient patient() {
        return within(PATIENT, connections.any());
    }

    /** A call without a deadline never fails for lack of a connection, so a warning gives the reason. */
    private RpcClient within(Duration time, RpcClient rpc) {
        if (time.isZero() && !warns.getAndSet(true)) {
            var connected = rpc.connect();
            rpc.scheduler()
                    .schedule(
                            timeout,
                            () -> rpc.scheduler().execute(() -> {
                                String problem = rpc.problem();
                                if (!connected.isDone() && !problem.isEmpty()) {
                                    warn("waiting for a connection", "error", problem);
                                }
                            }));
        }
        return rpc;
    }

    /** Makes a stop of the command cancel all calls, so that it does not wait for a server that is unavailable. */
    public void cancelOnStop() {
        calls.cancelOnStop();
    }

    /** Calls any server, without a deadline. An error becomes a failure with this exit code. */
    public <A> A askPatiently(int code, ApiMethod method, Parser<A> parser, MessageLite request) {
        return ask(PATIENT, code, "", method, parser, request);
    }

    /** Calls any server. An error becomes a failure with this exit code, and with {@code before} in front. */
    public <A> A ask(Duration time, int code, String before, ApiMethod method, Parser<A> parser, MessageLite request) {
        try {
            return BlockingRpc.parse(parser, call(connections.any(), endpoints().get(0), time, method, request));
        } catch (KvorumException refusal) {
            throw failure(code, before, refusal);
        }
    }

    /** Calls one server, with a deadline. */
    public <A> A askOne(String endpoint, ApiMethod method, Parser<A> parser, MessageLite request) {
        return askOne(endpoint, timeout, method, parser, request);
    }

    /** Calls one server. */
    public <A> A askOne(String endpoint, Duration time, ApiMethod method, Parser<A> parser, MessageLite request) {
        return BlockingRpc.parse(parser, call(connections.to(endpoint), endpoint, time, method, request));
    }

    /**
     * Starts a call of one server, with a deadline and without log lines. May wait for a login.
     *
     * @throws CommandFailure if the login fails
     */
    public CompletableFuture<Bytes> askQuietly(String endpoint, ApiMethod method, Bytes request) {
        return calls.track(connections.to(endpoint).call(method, request, CallOptions.within(timeout)));
    }

    /** Returns calls without log lines: for a caller that expects errors, and explains them itself. */
    public BlockingRpc quiet() {
        return calls;
    }

    /** Starts a watch, which a stop of the command closes. The caller closes it. */
    public BlockingWatch watch(WatchCreateRequest request) {
        return new BlockingWatch(patient(), request, stop::onStop);
    }

    /** Calls a method with a stream of responses, at one endpoint or at any. The caller closes the result. */
    public <A> ResponseQueue<A> stream(
            Optional<String> endpoint, Duration time, ApiMethod method, Parser<A> parser, MessageLite request) {
        var rpc = within(time, endpoint.map(connections::to).orElseGet(connections::any));
        var responses = new ResponseQueue<>(parser);
        var requests = rpc.open(method, Map.of(), responses);
        responses.from(requests::ready, requests::cancelled);
        requests.next(BlockingRpc.encode(request));
        requests.halfClosed();
        if (!time.isZero()) {
            rpc.scheduler().schedule(time, () -> responses.fail(Errors.status(GoStatus.expired(rpc))));
        }
        return responses;
    }

    public static CommandFailure failure(int code, String before, KvorumException refusal) {
        String text = GoStatus.told(refusal);
        return new CommandFailure(code, before.isEmpty() ? text : before + " (" + text + ")");
    }

    private Bytes call(RpcClient rpc, String target, Duration time, ApiMethod method, MessageLite request) {
        // This thread writes the log, because it may block.
        var attempts = new LinkedBlockingQueue<Optional<KvorumException>>();
        CompletableFuture<Bytes> call;
        if (request.getSerializedSize() > requestBytesMax) {
            var refusal = new KvorumException(
                    StatusCode.RESOURCE_EXHAUSTED,
                    "trying to send message larger than max (" + request.getSerializedSize() + " vs. " + requestBytesMax
                            + ")");
            attempts.add(Optional.of(refusal));
            call = CompletableFuture.failedFuture(refusal);
        } else {
            var options = CallOptions.within(time).onFailure(failed -> attempts.add(Optional.of(failed)));
            call = within(time, rpc).call(method, BlockingRpc.encode(request), options);
        }
        var _ = calls.track(call).whenComplete((response, failure) -> attempts.add(Optional.empty()));
        try {
            int attempt = 0;
            for (var failed = attempts.take(); failed.isPresent(); failed = attempts.take()) {
                if (log.isTerminal()) {
                    // the error of the command says the same
                    continue;
                }
                warn(
                        "retrying of unary invoker failed",
                        "target",
                        "etcd-endpoints:///" + target.replaceFirst("^https?://", ""),
                        "method",
                        "/" + method.path(),
                        "attempt",
                        attempt++,
                        "error",
                        GoStatus.full(failed.get()));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return await(call);
    }

    /** Waits for a call. */
    public <T> T await(CompletableFuture<T> call) {
        return calls.await(call);
    }

    private void warn(String message, Object... fields) {
        log.line("warn", "etcd-client", "command/Client.java", message, fields);
    }

    @Override
    public void close() {
        connections.close();
    }
}
