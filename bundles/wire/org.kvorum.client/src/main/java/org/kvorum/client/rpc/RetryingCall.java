// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.Cancellable;

/** A unary call with its attempts and its deadline. Thread-safe. */
final class RetryingCall implements ResponseStream {
    /** Limits the attempts that members have taken. The wait for a connection or a leader ends only at the deadline. */
    private static final int ATTEMPTS_MAX = 100;

    private static final int LOGINS_MAX = 3;
    private static final Duration BACKOFF_MAX = Duration.ofMillis(250);

    /** The header {@code grpc-timeout} has at most eight digits. */
    private static final long TIMEOUT_MILLIS_MAX = 99_999_999;

    /** A second execution of these changes nothing, or only grants a lease that expires unused. */
    private static final List<ApiMethod> IDEMPOTENT =
            List.of(ApiMethod.LEASE_GRANT, ApiMethod.LEASE_REVOKE, ApiMethod.ALARM, ApiMethod.MOVE_LEADER);

    /** With these errors, a request has not reached the log, and another attempt may succeed. */
    private static final Set<ErrorCode> NOT_EXECUTED =
            EnumSet.of(ErrorCode.UNREACHABLE, ErrorCode.NO_LEADER, ErrorCode.PROPOSAL_DROPPED);

    private final CompletableFuture<Bytes> result = new CompletableFuture<>();
    private final ChannelSource channels;
    private final TokenCache tokens;
    private final Scheduler scheduler;
    private final ApiMethod method;
    private final Bytes request;
    private final CallOptions options;
    private final long startNanos;

    /** Orders all events. The fields below belong to it. */
    private final Executor serial = new SerialExecutor(Runnable::run);

    private @Nullable Attempt attempt;
    private @Nullable Bytes response;
    private @Nullable KvorumException lastError;
    private int failures;
    private int logins;

    RetryingCall(
            ChannelSource channels,
            TokenCache tokens,
            Scheduler scheduler,
            ApiMethod method,
            Bytes request,
            CallOptions options) {
        this.channels = channels;
        this.tokens = tokens;
        this.scheduler = scheduler;
        this.method = method;
        this.request = request;
        this.options = options;
        this.startNanos = scheduler.nanos();
    }

    /** Starts the deadline now, and the first attempt when {@code after} is done. */
    CompletableFuture<Bytes> start(CompletableFuture<?> after) {
        Cancellable timer = options.timeout().isZero()
                ? () -> {}
                : scheduler.schedule(options.timeout(), () -> serial.execute(this::expire));
        var unused = result.whenComplete((reply, failure) -> {
            timer.cancel();
            serial.execute(() -> {
                if (attempt != null) {
                    attempt.cancelled();
                }
            });
        });
        var unusedStart = after.whenComplete((done, failure) -> serial.execute(this::send));
        return result;
    }

    private void send() {
        if (result.isDone()) {
            return;
        }
        var metadata = options.metadata();
        long millis = TimeUnit.MILLISECONDS.convert(options.timeout().minusNanos(scheduler.nanos() - startNanos));
        if (!options.timeout().isZero() && millis < TIMEOUT_MILLIS_MAX) {
            metadata = Attempt.with(metadata, "grpc-timeout", Math.max(1, millis + 1) + "m");
        }
        response = null;
        var next = new Attempt(channels, tokens, this);
        attempt = next;
        next.next(request);
        next.halfClosed();
        var unused = next.start(method, metadata);
    }

    private void expire() {
        if (result.isDone()) {
            return;
        }
        var running = attempt;
        var error = lastError;
        if (running != null && running.cancel()) {
            running.avoidMember();
            error = new KvorumException(ErrorCode.DEADLINE_EXCEEDED);
        } else if (error == null || !error.isIndeterminate()) {
            var problem = channels.problem();
            if (error == null || !problem.isEmpty()) {
                error = new KvorumException(
                        ErrorCode.UNREACHABLE, problem.isEmpty() ? "the request could not be sent in time" : problem);
            }
        }
        options.attempts().accept(error);
        result.completeExceptionally(error);
    }

    private void failed(KvorumException error) {
        var ended = attempt;
        attempt = null;
        if (result.isDone()) {
            return;
        }
        if (ended != null && error.status() == StatusCode.DEADLINE_EXCEEDED) {
            ended.avoidMember();
        }
        options.attempts().accept(error);
        boolean again = isRepeatable(error);
        // An unknown outcome stays unknown, even if a later attempt is not executed.
        if (lastError == null || !lastError.isIndeterminate() || !NOT_EXECUTED.contains(error.code())) {
            lastError = error;
        }
        if (again && (failures < ATTEMPTS_MAX || NOT_EXECUTED.contains(error.code()))) {
            scheduler.schedule(scheduler.backoff(failures++, BACKOFF_MAX), () -> serial.execute(this::send));
        } else {
            result.completeExceptionally(lastError);
        }
    }

    private boolean isRepeatable(KvorumException error) {
        if (!options.retries()) {
            return error.code() == ErrorCode.UNREACHABLE && channels.problem().isEmpty();
        }
        if (tokens.isStale(error.getMessage())) {
            return logins++ < LOGINS_MAX;
        }
        if (error.code() == ErrorCode.LEARNER_UNSUPPORTED) {
            return channels.size() > 1;
        }
        return NOT_EXECUTED.contains(error.code())
                || (error.status() == StatusCode.UNAVAILABLE
                        && (!method.writes() || options.idempotent() || IDEMPOTENT.contains(method)));
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void send(Bytes message) {
        serial.execute(() -> response = message);
    }

    @Override
    public void complete() {
        serial.execute(() -> {
            if (response == null) {
                failed(new KvorumException(StatusCode.INTERNAL, "the server ended the call without a response"));
            } else {
                attempt = null;
                result.complete(response);
            }
        });
    }

    @Override
    public void fail(RpcException error) {
        serial.execute(() -> failed(Errors.of(error)));
    }
}
