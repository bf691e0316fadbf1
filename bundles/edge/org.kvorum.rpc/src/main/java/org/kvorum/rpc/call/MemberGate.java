// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.call;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberDiagnostics;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestBytes;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.http.call.ServerErrors;
import org.kvorum.http.grpc.Interceptor;
import org.kvorum.http.grpc.MountedMethod;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.spi.auth.Tokens;

/**
 * Delays or rejects calls, like etcd's interceptors. Runs admission control for the calls whose handlers do not. Ends
 * streams that require a leader when there has been none for a while.
 */
public final class MemberGate implements Interceptor, AutoCloseable {
    /** The errors of the network server, in the form of etcd's. */
    public static final ServerErrors ERRORS = new ServerErrors("etcdserver: ");

    /** The methods that change nothing. A method of another bundle may change anything. */
    private static final Set<String> READ_ONLY = ApiMethod.all().stream()
            .filter(method -> !method.writes())
            .map(ApiMethod::path)
            .collect(Collectors.toUnmodifiableSet());

    /**
     * After an election has failed, streams end at the second check. That is three to four election timeouts after the
     * leader was lost, as in etcd.
     */
    private static final int LEADERLESS_CHECKS = 2;

    /** The only methods that are served before the member has joined: they show an operator why other calls wait. */
    private static final Set<String> ALWAYS_SERVED = Set.of(ApiMethod.STATUS.path(), ApiMethod.INSPECT.path());

    /** Clients can send any version, and its series in the metrics stays. Further versions share one. */
    private static final int VERSIONS_MAX = 100;

    private static final int VERSION_CHARS_MAX = 64;
    private static final String OTHER_VERSIONS = "(others)";

    private final KvorumMember member;
    private final SlowCalls slowCalls;
    private final MemberDiagnostics diagnostics;
    private final Metrics.Counter requests;
    private final Metrics.Counter streamFailures;
    private final Map<String, CounterSeries> unaryByVersion = new ConcurrentHashMap<>();
    private final Map<String, CounterSeries> streamsByVersion = new ConcurrentHashMap<>();
    private final Set<Interceptor.Stream> streams = ConcurrentHashMap.newKeySet();
    private final Set<Interceptor.Stream> leaderStreams = Collections.synchronizedSet(new LinkedHashSet<>());
    private final EventLoop loop;
    private final Duration electionTimeout;
    private int leaderlessChecks;
    private @Nullable Cancellable monitor;

    /** Completes when the member has joined its cluster. */
    private final CompletableFuture<Void> joined;

    /** The calls that wait for {@link #joined}. That may take days, so a call is removed when its client leaves. */
    private final Set<Runnable> tooEarly = Collections.synchronizedSet(new LinkedHashSet<>());

    /** Once true it stays so: a voter never becomes a learner again. */
    private volatile boolean joinedAsVoter;

    /** Creates the gate. The caller closes the loop. */
    public MemberGate(
            KvorumMember member, Metrics metrics, SlowCalls slowCalls, EventLoop loop, Duration electionTimeout) {
        this.member = member;
        this.slowCalls = slowCalls;
        this.diagnostics = member.diagnostics();
        this.loop = loop;
        this.electionTimeout = electionTimeout;
        this.requests = metrics.counter(
                "etcd_server_client_requests_total",
                "Client requests, by type and API version.",
                "client_api_version",
                "type");
        this.streamFailures = metrics.counter(
                "etcd_network_server_stream_failures_total",
                "Total number of watch and keep-alive streams that were closed by a transport error.",
                "Type",
                "API");
        this.joined = member.joined();
        var _ = joined.thenRunAsync(this::releaseEarlyCalls, loop);
        loop.execute(this::watchLeader);
    }

    @Override
    public void handle(
            MountedMethod mounted, RpcMethod.Unary method, RpcContext context, Bytes request, UnaryReply reply) {
        var tracer = diagnostics.tracer();
        var span = tracer == null
                ? null
                : tracer.request(
                        mounted.fullName(), context.metadata("traceparent").orElse(""));
        if (span == null) {
            accept(mounted, method, context, request, reply);
        } else {
            Objects.requireNonNull(context.caller().call()).trace(span.context());
            accept(mounted, method, context, request, new TracedReply(reply, span));
        }
    }

    private void accept(
            MountedMethod mounted, RpcMethod.Unary method, RpcContext context, Bytes request, UnaryReply reply) {
        try {
            var refusal = refusal(mounted, context, request, unaryByVersion, "unary");
            if (refusal != null) {
                reply.fail(refusal);
            } else if (method.access() == MethodAccess.CHECKED_BY_METHOD) {
                method.handler().handle(context, request, reply);
            } else {
                var _ = member.admit(request(mounted), context.caller(), () -> {
                            var held = new HeldReply();
                            method.handler().handle(context, request, held);
                            return held.sending;
                        })
                        .whenComplete(UnexpectedErrors.logged((sending, failure) -> {
                            if (failure == null) {
                                sending.accept(reply);
                            } else {
                                reply.fail(RpcException.of(failure));
                            }
                        }));
            }
        } catch (RuntimeException e) {
            reply.fail(RpcException.of(e));
        }
    }

    /** Holds a response back until the admission has recorded the outcome. */
    private static final class HeldReply implements UnaryReply {
        final CompletableFuture<Consumer<UnaryReply>> sending = new CompletableFuture<>();

        @Override
        public void send(Bytes response) {
            sending.complete(reply -> reply.send(response));
        }

        @Override
        public void send(LargeMessage response) {
            sending.complete(reply -> reply.send(response));
        }

        @Override
        public void fail(RpcException error) {
            sending.completeExceptionally(error);
        }
    }

    /** Returns a call as the admission sees it, unless the handler passes it to the member itself. */
    private static AdmissionRequest request(MountedMethod method) {
        var name = method.fullName();
        return AdmissionRequest.withoutKeys(
                new ApiMethod(name, !READ_ONLY.contains(name), method.method().access()), "");
    }

    @Override
    public void answered(MountedMethod method, RpcContext context, long nanos, Bytes request, int responseBytes) {
        if (nanos > slowCalls.thresholdNanos()) {
            slowCalls.warn(method.fullName(), context, nanos, request, responseBytes);
        }
    }

    @Override
    public long decodedBytes(MountedMethod method, Bytes request) {
        return RequestBytes.of(method.fullName(), request);
    }

    @Override
    public void receiveFailed(MountedMethod method) {
        switch (method.method().name()) {
            case "Watch" -> streamFailures.add(1, "receive", "watch");
            case "LeaseKeepAlive" -> streamFailures.add(1, "receive", "lease-keepalive");
            default -> {} // not counted by etcd
        }
    }

    private @Nullable RpcException streamRefusal(MountedMethod method, RpcContext context) {
        var refusal = refusal(method, context, Bytes.EMPTY, streamsByVersion, "stream");
        if (refusal != null || method.method().access() == MethodAccess.CHECKED_BY_METHOD) {
            return refusal;
        }
        // The admission decides immediately.
        return member.admit(
                        request(method), context.caller(), () -> CompletableFuture.<RpcException>completedFuture(null))
                .exceptionally(RpcException::of)
                .join();
    }

    @Override
    public boolean needsCredentials() {
        return member.users().auth().isEnabled();
    }

    @Override
    public Caller identify(RpcContext context, @Nullable String commonName) {
        var auth = member.users().auth();
        if (!auth.isEnabled()) {
            return Caller.unknown();
        }
        var token = token(context);
        // As in etcd, a certificate without a common name stands for a user who has no permissions.
        return token.isEmpty() && commonName != null
                ? Caller.user(commonName, auth.revision(), "")
                : auth.identify(token, "");
    }

    /**
     * A call waits until the member has joined its cluster, through an election if it requires a leader, and for the
     * login of its token, which may have happened on another member just before.
     */
    @Override
    public @Nullable CompletableFuture<Void> delay(MountedMethod method, RpcContext context) {
        if (!joined.isDone()) {
            return ALWAYS_SERVED.contains(method.fullName()) ? null : thenLogin(afterJoining(context), context);
        }
        if (member.leader() == 0 && wantsLeader(context)) {
            return thenLogin(member.election(), context);
        }
        return login(context);
    }

    private CompletableFuture<Void> afterJoining(RpcContext context) {
        var delay = new CompletableFuture<Void>();
        Runnable release = () -> delay.complete(null);
        tooEarly.add(release);
        context.onCancel(() -> tooEarly.remove(release));
        if (joined.isDone()) {
            releaseEarlyCalls();
        }
        return delay;
    }

    private void releaseEarlyCalls() {
        for (var release : List.copyOf(tooEarly)) {
            tooEarly.remove(release);
            release.run();
        }
    }

    private CompletableFuture<Void> thenLogin(CompletableFuture<Void> first, RpcContext context) {
        return first.thenCompose(done -> Objects.requireNonNullElse(login(context), first));
    }

    private @Nullable CompletableFuture<Void> login(RpcContext context) {
        var auth = member.users().auth();
        if (!auth.isEnabled()) {
            return null;
        }
        var token = token(context);
        return token.isEmpty() || auth.knows(token) ? null : member.linearizableRead();
    }

    private static String token(RpcContext context) {
        return Tokens.presented(context.metadata("token")
                .or(() -> context.metadata("authorization"))
                .orElse(""));
    }

    @Override
    public void streamOpened(MountedMethod method, RpcContext context, Interceptor.Stream stream) {
        var refusal = streamRefusal(method, context);
        if (refusal != null) {
            throw refusal;
        }
        streams.add(stream);
        if (wantsLeader(context)) {
            leaderStreams.add(stream);
        }
    }

    @Override
    public void streamClosed(Interceptor.Stream stream) {
        streams.remove(stream);
        leaderStreams.remove(stream);
    }

    /** Ends the calls that wait, and all streams, also those of the gateway. */
    @Override
    public void close() {
        releaseEarlyCalls();
        streams.forEach(stream -> stream.abort(ERRORS.stopped()));
        loop.execute(() -> {
            if (monitor != null) {
                monitor.cancel();
            }
        });
    }

    private @Nullable RpcException early(String method, Bytes request) {
        if (!joined.isDone()) {
            // Other calls get here only because the gate is closed.
            return ALWAYS_SERVED.contains(method) ? null : RpcException.of(ErrorCode.STOPPED);
        }
        if (member.status().learner()) {
            return servedByLearners(method, request) ? null : RpcException.of(ErrorCode.LEARNER_UNSUPPORTED);
        }
        joinedAsVoter = true;
        return null;
    }

    private static boolean servedByLearners(String method, Bytes request) {
        return ALWAYS_SERVED.contains(method)
                || method.equals(ApiMethod.SNAPSHOT.path())
                || (method.equals(ApiMethod.RANGE.path())
                        && RangeRequest.decode(request).serializable());
    }

    private @Nullable RpcException refusal(
            MountedMethod method, RpcContext context, Bytes request, Map<String, CounterSeries> counters, String type) {
        var early = joinedAsVoter ? null : early(method.fullName(), request);
        if (early != null) {
            return early;
        }
        Optional<String> given = context.metadata("client-api-version");
        String version = given.isPresent() && !given.get().isEmpty() ? given.get() : "unknown";
        // Bytes that are not valid text are decoded to the replacement character.
        if (version.indexOf('\uFFFD') >= 0) {
            return new RpcException(StatusCode.INVALID_ARGUMENT, "etcdserver: invalid client api version");
        }
        var counter = counters.get(version);
        if (counter == null) {
            boolean shown = version.length() <= VERSION_CHARS_MAX && counters.size() < VERSIONS_MAX;
            counter = counters.computeIfAbsent(shown ? version : OTHER_VERSIONS, label -> requests.with(label, type));
        }
        counter.increment();
        return wantsLeader(context) && member.leader() == 0 ? RpcException.of(ErrorCode.NO_LEADER) : null;
    }

    private static boolean wantsLeader(RpcContext context) {
        var value = context.metadata("hasleader");
        return value.isPresent() && value.get().equals("true");
    }

    private void watchLeader() {
        leaderlessChecks = member.leader() == 0 && member.election().isDone() ? leaderlessChecks + 1 : 0;
        if (leaderlessChecks >= LEADERLESS_CHECKS) {
            leaderlessChecks = 0;
            for (var stream : List.copyOf(leaderStreams)) {
                // the stream removes itself from the set
                stream.abort(RpcException.of(ErrorCode.NO_LEADER));
            }
        }
        monitor = loop.schedule(electionTimeout, this::watchLeader);
    }
}
