// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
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
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.concurrent.Futures;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Calls the methods of a cluster as one user. It logs in, and again when the token is rejected. Calls wait for a
 * connection.
 *
 * <p>A unary call is retried, on another member if there is one, only when that is safe: if it was not sent, if the
 * member has rejected it before proposing it, or if it is idempotent.
 */
public final class RpcClient {
    private static final Duration WATCH_BACKOFF_MAX = Duration.ofSeconds(1);

    /** Behind a load balancer, the next connection may reach a voting member. */
    private static final int LEARNER_ATTEMPTS_MAX = 12;
    /** Longer than an election, and long enough to try three members that do not respond. */
    private static final CallOptions PROBE =
            CallOptions.within(Duration.ofSeconds(4)).with(CallOptions.REQUIRE_LEADER);

    private static final Duration PROBE_HEDGING_DELAY = Duration.ofSeconds(1);

    private final ChannelSource channels;
    private final Scheduler scheduler;
    private final TokenCache tokens;
    private final @Nullable Hook hook;

    /** Runs before each call, on the thread that starts it. */
    @ConsumerType
    public interface Hook {
        /** Returns what the call sends, and what receives its end. */
        Started start(String method, Map<String, String> metadata);

        /** A call that the hook has seen. */
        @ConsumerType
        interface Started {
            /** Returns the metadata to send. */
            Map<String, String> metadata();

            /** Receives the status of the call. Only the first one counts. */
            void ended(StatusCode status);
        }
    }

    /** Creates a client. The caller closes the channels and the scheduler. */
    public RpcClient(ChannelSource channels, Credentials credentials, Scheduler scheduler) {
        this(channels, credentials, scheduler, null);
    }

    /** Creates a client whose calls pass a hook. */
    public RpcClient(ChannelSource channels, Credentials credentials, Scheduler scheduler, @Nullable Hook hook) {
        this.hook = hook;
        this.channels = channels;
        this.scheduler = scheduler;
        this.tokens = new TokenCache(credentials, this);
    }

    /** Returns a client with the same credentials for other channels, which use the same scheduler. */
    public RpcClient with(ChannelSource others) {
        return new RpcClient(others, tokens.credentials(), scheduler, hook);
    }

    /** Returns the scheduler. */
    public Scheduler scheduler() {
        return scheduler;
    }

    /** Completes when there is a connection and the user is logged in. Calls do not need it: they wait for both. */
    public CompletableFuture<?> connect() {
        return channels.pick().thenCompose(channel -> tokens.token());
    }

    /** Returns why there is no connection now, for the user; empty if there is one. */
    public String problem() {
        return channels.problem();
    }

    /**
     * Makes a unary call, or a call of a stream with one request and one response. Cancelling the future cancels the
     * call.
     *
     * @return the response. Fails with a {@link KvorumException}: the error of the server; after the timeout,
     *     {@link ErrorCode#DEADLINE_EXCEEDED} if a member has the request, {@link ErrorCode#UNREACHABLE} with the
     *     reason if none could be reached, or else the error of the last attempt
     */
    public CompletableFuture<Bytes> call(ApiMethod method, Bytes request, CallOptions options) {
        return call(channels, method, request, options);
    }

    private CompletableFuture<Bytes> call(ChannelSource source, ApiMethod method, Bytes request, CallOptions options) {
        if (hook == null) {
            return new RetryingCall(source, tokens, scheduler, method, request, options).start();
        }
        var started = hook.start(method.path(), options.metadata());
        var call =
                new RetryingCall(source, tokens, scheduler, method, request, options.with(started.metadata())).start();
        // The hook learns the outcome before the caller does.
        var result = new CompletableFuture<Bytes>();
        var _ = call.whenComplete((response, failure) -> {
            started.ended(
                    failure == null
                            ? StatusCode.OK
                            : call.isCancelled()
                                    ? StatusCode.CANCELED
                                    : Errors.of(failure).status());
            Futures.complete(result, response, failure);
        });
        var _ = result.whenComplete((_, _) -> call.cancel(false));
        return result;
    }

    /** Completes with whether any member has a leader and responds. A refusal, such as of the password, counts too. */
    public CompletableFuture<Boolean> isServed() {
        return call(ApiMethod.MEMBER_LIST, linearizableMemberList(), PROBE.hedged(PROBE_HEDGING_DELAY))
                .handle((_, failure) -> failure == null || !Errors.isRetryable(failure));
    }

    /** Completes with a response of the member behind a channel, if it is a voter that a leader confirms. */
    public CompletableFuture<Bytes> probe(RpcChannel channel) {
        return call(ChannelSource.of(channel), ApiMethod.MEMBER_LIST, linearizableMemberList(), PROBE);
    }

    /** Linearizable, because a member that is partitioned may know an old cluster. It needs no permission. */
    private static Bytes linearizableMemberList() {
        return new WireWriter(2).bool(1, true).toBytes();
    }

    /** Opens a stream, as {@link RpcChannel#open} does. It is never retried, and has no deadline. */
    public RequestStream open(ApiMethod method, Map<String, String> metadata, ResponseStream responses) {
        return attempt(method, metadata, responses);
    }

    Attempt attempt(ApiMethod method, Map<String, String> metadata, ResponseStream responses) {
        if (hook == null) {
            return new Attempt(channels, tokens, responses).start(method, metadata);
        }
        var started = hook.start(method.path(), metadata);
        return new Attempt(channels, tokens, responses, started::ended).start(method, started.metadata());
    }

    /** Makes a linearizable read that returns no entries. */
    CompletableFuture<Bytes> count(Bytes key, Map<String, String> metadata) {
        var count = new WireWriter(16)
                .bytes(1, key.isEmpty() ? Bytes.of((byte) 0) : key)
                .bool(9, true);
        return call(
                ApiMethod.RANGE,
                count.toBytes(),
                CallOptions.within(Duration.ofSeconds(10)).with(metadata).hedged(Duration.ofSeconds(1)));
    }

    /**
     * Returns streams for watches that share a few gRPC streams. They require a leader, and do not support progress
     * requests. They follow the calls to another member.
     *
     * @param history examines all responses
     */
    public WatchSource sharedWatches(ClusterHistory history) {
        var streams = new SharedWatchStreams(this, history);
        channels.onMove(streams::leave);
        return streams;
    }

    /** Completes with the client URLs of all voting members, sorted. */
    public CompletableFuture<List<String>> clientUrls(CallOptions options) {
        return call(ApiMethod.MEMBER_LIST, linearizableMemberList(), options)
                .thenApply(response -> WireReader.findAll(2, response).stream()
                        .filter(member -> WireReader.findNumber(5, member) == 0)
                        .flatMap(member -> WireReader.findAll(4, member).stream())
                        .map(Bytes::toStringUtf8)
                        .sorted()
                        .toList());
    }

    /**
     * Returns the streams for watches. A watch continues, on another member if there is one, after a lost connection, a
     * lost leader or a rejected token.
     *
     * @param metadata usually {@link CallOptions#REQUIRE_LEADER}; without it, a watch stays silent on a partitioned
     *     member
     */
    public WatchSource watches(Map<String, String> metadata) {
        return new WatchSource() {
            @Override
            public RequestStream open(ResponseStream responses) {
                return RpcClient.this.open(ApiMethod.WATCH, metadata, responses);
            }

            @Override
            public boolean retry(RequestStream ended, RpcException reason, int failures, Runnable reopen) {
                boolean passes = ((Attempt) ended).refused(reason)
                        || reason.code() == StatusCode.UNAVAILABLE
                        || reason.code() == StatusCode.INTERNAL
                        || (reason.text().equals(ErrorCode.LEARNER_UNSUPPORTED.text())
                                && (channels.size() > 1 || failures < LEARNER_ATTEMPTS_MAX));
                if (passes) {
                    scheduler.schedule(scheduler.backoff(failures, WATCH_BACKOFF_MAX), reopen);
                }
                return passes;
            }

            @Override
            public CompletableFuture<Long> revision(Bytes key) {
                return count(key, metadata).thenApply(Messages::revision);
            }
        };
    }
}
