// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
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
import org.kvorum.concurrent.Backoff;
import org.kvorum.concurrent.Cancellable;

/** A unary call with its attempts and its deadline. Thread-safe. */
final class RetryingCall {
    /** Limits the attempts that members have taken. The wait for a connection or a leader ends only at the deadline. */
    private static final int ATTEMPTS_MAX = 100;

    private static final int LOGINS_MAX = 3;
    private static final int HEDGED_MAX = 3;
    private static final Duration HEDGING_DELAY_MAX = Duration.ofSeconds(4);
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

    /** The attempts without a response that a later one has replaced. They continue. */
    private final Deque<Attempt> hedged = new ArrayDeque<>(0);

    private Cancellable hedgingTimer = () -> {};
    private int hedges;
    private @Nullable Attempt attempt;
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

    /** Starts the deadline and the first attempt. */
    CompletableFuture<Bytes> start() {
        Cancellable timer = options.timeout().isZero()
                ? () -> {}
                : scheduler.schedule(options.timeout(), () -> serial.execute(this::expire));
        var _ = result.whenComplete((reply, failure) -> {
            timer.cancel();
            serial.execute(() -> {
                hedgingTimer.cancel();
                hedged.forEach(Attempt::cancelled);
                if (attempt != null) {
                    attempt.cancelled();
                }
            });
        });
        serial.execute(this::send);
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
        var next = new Responses().own;
        attempt = next;
        next.next(request);
        if (!isRenewal()) {
            next.halfClosed();
        }
        var _ = next.start(method, metadata);
        scheduleHedging(next);
    }

    /** etcd's gRPC proxy cancels a renewal whose stream is half-closed before the response. */
    private boolean isRenewal() {
        return method.path().equals(ApiMethod.LEASE_KEEP_ALIVE.path());
    }

    private void scheduleHedging(Attempt running) {
        if (!options.hedgingDelay().isZero()) {
            hedgingTimer.cancel();
            hedgingTimer = scheduler.schedule(
                    new Backoff(options.hedgingDelay(), HEDGING_DELAY_MAX).delay(hedges),
                    () -> serial.execute(() -> hedge(running)));
        }
    }

    private void hedge(Attempt slow) {
        if (attempt != slow || result.isDone()) {
            return;
        }
        if (!slow.isSent()) {
            scheduleHedging(slow);
            return;
        }
        slow.avoidMember();
        hedged.add(slow);
        if (hedged.size() > HEDGED_MAX) {
            hedged.remove().cancelled();
        }
        hedges++;
        lastError = new KvorumException(ErrorCode.DEADLINE_EXCEEDED);
        send();
    }

    private void expire() {
        if (result.isDone()) {
            return;
        }
        var running = attempt;
        var error = lastError;
        if (running != null && running.cancel()) {
            running.timedOut();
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

    private void failed(Attempt ended, KvorumException error) {
        if (ended != attempt || result.isDone()) {
            hedged.remove(ended);
            return;
        }
        attempt = null;
        if (error.status() == StatusCode.DEADLINE_EXCEEDED) {
            ended.timedOut();
        }
        options.attempts().accept(error);
        boolean again = isRepeatable(ended, error);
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

    private boolean isRepeatable(Attempt ended, KvorumException error) {
        if (!options.retries()) {
            // A connection that is being replaced returns its queued calls before the next one is ready.
            return error.code() == ErrorCode.UNREACHABLE
                    && (ended.isSent() || channels.problem().isEmpty());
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

    /** Receives the response to one attempt. */
    private final class Responses implements ResponseStream {
        private final Attempt own = new Attempt(channels, tokens, this);
        private @Nullable Bytes response;

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(Bytes message) {
            serial.execute(() -> response = message);
            if (isRenewal()) {
                own.halfClosed();
                complete();
            }
        }

        @Override
        public void complete() {
            serial.execute(() -> {
                if (response == null) {
                    failed(
                            own,
                            new KvorumException(StatusCode.INTERNAL, "the server ended the call without a response"));
                } else {
                    attempt = attempt == own ? null : attempt;
                    hedged.remove(own);
                    result.complete(response);
                }
            });
        }

        @Override
        public void fail(RpcException error) {
            serial.execute(() -> failed(own, Errors.of(error)));
        }
    }
}
