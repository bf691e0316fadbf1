// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.AppliedWrites;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.http.call.OutputPool;
import org.kvorum.sockets.UnexpectedErrors;

/**
 * The state of a call on any transport: its client, its memory and its cancellation. A subclass adds the metadata.
 * Thread-safe.
 */
public abstract class CallContext implements RpcContext {
    private static final AtomicIntegerFieldUpdater<CallContext> ENDED =
            AtomicIntegerFieldUpdater.newUpdater(CallContext.class, "ended");

    final MountedMethod mounted;
    final Interceptor interceptor;

    /** The call as the limits of clients count it. */
    final ClientCall counted;

    private final ConnectionMemory.@Nullable Account memory;

    /** The memory for its responses; {@code null} if it is not counted. */
    final @Nullable Reservations reservations;

    private final @Nullable String certificateUser;
    private @Nullable List<Runnable> onCancel;
    private volatile ConnectionMemory.@Nullable Claim claim;
    private volatile boolean released;

    /** What a long message waits for while its client is not ready. A call sends one at a time. */
    private volatile @Nullable CompletableFuture<Boolean> pause;

    @SuppressWarnings("UnusedVariable")
    private volatile int ended;

    /**
     * Creates the state of a new call.
     *
     * @param memory the memory of the connection; {@code null} if it is not counted
     * @param expansion how many times longer a message is in this transport, approximately
     * @param certificateUser the user that the certificate of the client names; {@code null} if there is none
     * @param remoteAddress returns the host and port of the client
     */
    protected CallContext(
            MountedMethod mounted,
            Interceptor interceptor,
            ConnectionMemory.@Nullable Account memory,
            int expansion,
            @Nullable String certificateUser,
            Supplier<String> remoteAddress) {
        this.mounted = mounted;
        this.interceptor = interceptor;
        this.memory = memory;
        this.certificateUser = certificateUser;
        this.counted = new ClientCall(
                mounted.fullName(),
                mounted.method() instanceof RpcMethod.Bidirectional,
                Objects.requireNonNullElse(certificateUser, ""),
                remoteAddress);
        counted.loop(memory == null ? null : memory.loop());
        this.reservations = memory == null ? null : new Reservations(memory, counted, expansion);
        counted.memory(reservations);
        counted.connection(memory == null ? null : memory.usage());
    }

    /** Returns the call as the limits of clients count it. */
    public final ClientCall counted() {
        return counted;
    }

    @Override
    public final String remoteAddress() {
        return counted.remoteAddress();
    }

    @Override
    public Caller caller() {
        return identify().in(counted);
    }

    /** Returns the client. Trusts its connection if that is a user. */
    final Caller identify() {
        var caller = interceptor.identify(this, certificateUser);
        if (memory != null) {
            memory.usage().identified(caller.username().isEmpty() ? counted.certificateName() : caller.username());
        }
        if (memory != null && caller.kind() == Caller.Kind.USER) {
            memory.trust();
        }
        return caller;
    }

    /** Counts the call, and finds out whether its connection is trusted. Call this before the first request is read. */
    public final void start() {
        mounted.metrics().started();
        if (memory == null || memory.isTrusted()) {
            return;
        }
        if (interceptor.needsCredentials()) {
            var _ = identify();
        } else {
            memory.trust();
        }
    }

    /** Counts the first outcome of the call. One that its client has left has failed, even if the handler succeeds. */
    public final void countOutcome(StatusCode code) {
        if (ENDED.compareAndSet(this, 0, 1)) {
            mounted.metrics().handled(code);
            if (code == StatusCode.RESOURCE_EXHAUSTED && memory != null) {
                memory.usage().refused();
            }
        }
    }

    /** Counts a message of the client. */
    protected final void received(int length) {
        mounted.metrics().received(length);
        if (memory != null) {
            memory.usage().received(length);
        }
    }

    /** Passes the request of a unary call through the interceptor to its handler, now or after a delay. */
    public final void handle(RpcMethod.Unary method, Bytes request, UnaryReply reply) {
        var delay = interceptor.delay(mounted, this);
        if (delay == null) {
            handleNow(method, request, reply);
        } else {
            var _ = delay.whenComplete(UnexpectedErrors.logged((done, failure) -> handleNow(method, request, reply)));
        }
    }

    private void handleNow(RpcMethod.Unary method, Bytes request, UnaryReply reply) {
        try {
            interceptor.handle(mounted, method, this, request, reply);
        } catch (RuntimeException e) {
            reply.fail(RpcException.of(e));
        }
    }

    @Override
    public final boolean hold(long bytes) {
        var open = claim();
        return open == null || open.hold(bytes);
    }

    /** See {@link Reservations#hasRoom}. */
    protected final boolean hasMemory(long bytes, Runnable ready) {
        return reservations == null || reservations.hasRoom(bytes, ready);
    }

    /**
     * Returns whether a message of this length may be passed to the transport. If not, ends the stream with a status
     * that lets its client resume. That happens only if producers do not wait, and outrun the event loops.
     */
    protected final boolean canSend(long length, Interceptor.Stream stream) {
        if (memory == null
                || length <= OutputPool.SMALL_BYTES
                || !memory.output().isOverrun()) {
            return true;
        }
        stream.abort(LargeMessage.interrupted(memory.refusal()));
        return false;
    }

    /** Counts a message of a stream, after it was passed to the transport. */
    protected final void sent(int length) {
        counted.responded(length);
        mounted.metrics().sent(length);
        if (reservations != null) {
            reservations.sent(length);
        }
    }

    /** Like {@link #hold}, but returns the error for the client if there is not enough memory, else {@code null}. */
    public final @Nullable RpcException holdOrRefuse(long bytes) {
        return memory == null || hold(bytes) ? null : memory.refusal();
    }

    /**
     * Charges the call for a long response. For the limits, the call then lasts until the returned message is released.
     * Returns {@code null}, and fails the reply, if it cannot be sent.
     *
     * @param lengthMax the longest message that the client accepts
     */
    public final @Nullable LargeMessage charge(LargeMessage response, long lengthMax, UnaryReply reply) {
        RpcException refusal = null;
        if (response.length() > lengthMax) {
            refusal = new RpcException(
                    StatusCode.RESOURCE_EXHAUSTED,
                    "trying to send message larger than max (" + response.length() + " vs. " + lengthMax + ")"
                            + (lengthMax == Integer.MAX_VALUE ? ": paginate with a limit" : ""));
        } else if (memory != null && memory.results().isOverrun() && !counted.isApplied()) {
            // Some results have no estimate, such as a list of leases, or of keys that are deleted by now.
            refusal = memory.largeResponseRefusal();
        }
        if (refusal != null) {
            response.release();
            reply.fail(refusal);
            return null;
        }
        counted.responded(response.length());
        return new CountedMessage(
                response, counted, memory == null ? () -> {} : memory.results().take(response.heldBytes()));
    }

    /**
     * Continues to count the call after its client has left, until {@link #release}.
     *
     * @param requestBytes memory of its request that is not counted by {@link #hold}
     */
    public final void abandon(long requestBytes) {
        var open = released ? null : claim();
        if (open != null) {
            open.abandon(ConnectionMemory.CALL_BYTES + requestBytes);
        }
    }

    /** Releases what {@link #hold} and {@link #abandon} have counted, and will count. */
    public final void release() {
        released = true;
        var open = claim;
        if (open != null) {
            open.close();
        }
    }

    private synchronized ConnectionMemory.@Nullable Claim claim() {
        if (claim == null && memory != null) {
            claim = memory.claim();
            if (released) {
                release();
            }
        }
        return claim;
    }

    @Override
    public final void onCancel(Runnable action) {
        synchronized (this) {
            if (!counted.isCanceled()) {
                if (onCancel == null) {
                    onCancel = new ArrayList<>(1);
                }
                onCancel.add(action);
                return;
            }
        }
        action.run();
    }

    @Override
    public final boolean isCancelled() {
        return counted.isCanceled();
    }

    /** Marks the call as canceled and runs the registered actions. Returns {@code false} if it was canceled before. */
    public final boolean cancel() {
        List<Runnable> actions;
        synchronized (this) {
            if (counted.isCanceled()) {
                return false;
            }
            counted.cancel();
            actions = onCancel == null ? List.of() : onCancel;
            onCancel = null;
        }
        if (reservations != null) {
            reservations.cancel();
        }
        actions.forEach(Runnable::run);
        resume();
        return true;
    }

    /** Returns a future that the next {@link #resume} completes with {@code false}. */
    final CompletableFuture<Boolean> pause() {
        var next = new CompletableFuture<Boolean>();
        pause = next;
        return next;
    }

    /** Continues a long message, if one waits. Call it when the transport is ready again. */
    protected final void resume() {
        var waiting = pause;
        if (waiting != null) {
            waiting.complete(false);
        }
    }

    /** Returns the error with which a failure ends this call. */
    protected final RpcException outcomeOf(RpcException failure) {
        return counted.isApplied() ? AppliedWrites.responseFailed(failure) : failure;
    }

    /** Logs the cause of an error for the client if it is a bug of the server. */
    public static void logDefect(RpcException error) {
        UnexpectedErrors.log("request failed with an internal server error", error.getCause());
    }
}
