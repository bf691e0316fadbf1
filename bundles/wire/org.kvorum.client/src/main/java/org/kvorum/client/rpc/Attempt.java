// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;

/** One stream to one member. It keeps its requests until it has a channel and a token. Thread-safe. */
final class Attempt implements RequestStream, ResponseStream {
    private final ChannelSource channels;
    private final TokenCache tokens;
    private final ResponseStream responses;
    private final Consumer<StatusCode> ended;

    /** Orders the requests. The fields below belong to it. */
    private final Executor serial = new SerialExecutor(Runnable::run);

    private final List<Consumer<RequestStream>> buffered = new ArrayList<>(2);
    private @Nullable RequestStream requests;

    private volatile CompletableFuture<RpcChannel> channel = new CompletableFuture<>();
    private volatile CompletableFuture<String> token = CompletableFuture.completedFuture("");

    /** Guarded by this. */
    private boolean sent;

    private boolean cancelled;

    Attempt(ChannelSource channels, TokenCache tokens, ResponseStream responses) {
        this(channels, tokens, responses, _ -> {});
    }

    /** Creates a stream that reports its end, at least once. */
    Attempt(ChannelSource channels, TokenCache tokens, ResponseStream responses, Consumer<StatusCode> ended) {
        this.ended = ended;
        this.channels = channels;
        this.tokens = tokens;
        this.responses = responses;
    }

    Attempt start(ApiMethod method, Map<String, String> metadata) {
        channel = channels.pick();
        var _ = channel.thenCompose(connected -> {
                    // not the equals of the record, whose first call takes a tenth of the time of a short command
                    if (!method.path().equals(ApiMethod.AUTHENTICATE.path())) {
                        tokens.countOutages(channels.outages());
                        token = tokens.token();
                    }
                    return token;
                })
                .whenComplete((text, failure) -> {
                    if (failure == null) {
                        serial.execute(() -> open(method, text.isEmpty() ? metadata : with(metadata, "token", text)));
                    } else if (!channel.isCancelled()) {
                        boolean ofLogin = !channel.isCompletedExceptionally() && Errors.isRetryable(failure);
                        end(Errors.status(ofLogin ? loginFailure(failure) : failure));
                    }
                });
        return this;
    }

    /** The outcome of the login may be unknown, but the request itself was not sent. */
    private static KvorumException loginFailure(Throwable failure) {
        return new KvorumException(
                ErrorCode.UNREACHABLE,
                "authentication failed: " + Errors.of(failure).getMessage());
    }

    static Map<String, String> with(Map<String, String> metadata, String name, String value) {
        var all = new HashMap<>(metadata);
        all.put(name, value);
        return all;
    }

    private void open(ApiMethod method, Map<String, String> metadata) {
        synchronized (this) {
            if (cancelled) {
                return;
            }
            sent = true;
        }
        var opened = channel.join().open(method.path(), metadata, this);
        requests = opened;
        buffered.forEach(request -> request.accept(opened));
        buffered.clear();
    }

    private void request(Consumer<RequestStream> request) {
        serial.execute(() -> {
            if (requests == null) {
                buffered.add(request);
            } else {
                request.accept(requests);
            }
        });
    }

    synchronized boolean isSent() {
        return sent;
    }

    /** Returns whether the stream uses a channel that matches. */
    boolean isOn(Predicate<RpcChannel> matching) {
        return isSent() && matching.test(channel.join());
    }

    /** Returns whether the stream was opened with a token that is not used any more. */
    boolean hasOldToken() {
        return isSent() && !tokens.isCurrent(token);
    }

    /** Ends the attempt. Returns whether it may have reached a member; if not, it never will. */
    boolean cancel() {
        boolean reached;
        synchronized (this) {
            cancelled = true;
            reached = sent;
        }
        ended.accept(StatusCode.CANCELED);
        channel.cancel(false);
        request(RequestStream::cancelled);
        return reached;
    }

    /** Records that the member has not responded in time. The cause may be the member, or the token. */
    void timedOut() {
        avoidMember();
        tokens.doubt(token);
    }

    /** Makes the next attempts prefer another member. */
    void avoidMember() {
        var _ = channel.thenAccept(channels::avoid);
    }

    /** Handles an error. Returns whether the member has rejected the token, so that the next attempt logs in. */
    boolean refused(RpcException error) {
        if (error.code() == StatusCode.UNAVAILABLE || error.text().equals(ErrorCode.LEARNER_UNSUPPORTED.text())) {
            avoidMember();
        }
        boolean stale = tokens.isStale(error.text());
        if (stale) {
            tokens.forget(token);
        }
        return stale;
    }

    @Override
    public void next(Bytes request) {
        request(stream -> stream.next(request));
    }

    @Override
    public void halfClosed() {
        request(RequestStream::halfClosed);
    }

    @Override
    public void cancelled() {
        var _ = cancel();
    }

    @Override
    public void ready() {
        request(RequestStream::ready);
    }

    @Override
    public boolean isReady() {
        return responses.isReady();
    }

    @Override
    public void send(Bytes response) {
        responses.send(response);
    }

    @Override
    public void complete() {
        ended.accept(StatusCode.OK);
        responses.complete();
    }

    @Override
    public void fail(RpcException error) {
        var _ = refused(error);
        end(error);
    }

    private void end(RpcException error) {
        ended.accept(error.code());
        responses.fail(error);
    }
}
