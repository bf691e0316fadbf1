// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.sockets.UnexpectedErrors;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Sends one long message of a stream, piece by piece; see {@link LargeMessage.PacedReceiver}. Between two pieces it
 * holds no thread and none of the budget of {@link LargeMessageSender}, so a client that does not read delays no other.
 * Each step causes the next one, so only one runs at a time.
 */
public final class PacedMessage {
    static final long POLL_MILLIS = 100;

    /** The stream ends if its client does not read for this long. */
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(1);

    /** Longer than for a response, because the client would only request the message again. */
    private static final Duration TURN_TIMEOUT = Duration.ofMinutes(10);

    private final LargeMessageSender sender;
    private final LargeMessage message;
    private final CallContext call;
    private final BooleanSupplier ready;
    private final Writer writer;
    private final Consumer<RpcException> abort;

    /** Completes with whether the poll interval has passed. */
    private final AtomicReference<CompletableFuture<Boolean>> pause = new AtomicReference<>(new CompletableFuture<>());

    private long remaining;
    private int polls;

    /** The encoding of a protocol. */
    @ConsumerType
    public interface Writer {
        /**
         * Reads and sends the next piece, without waiting for the client. Returns how many bytes of the message it has
         * sent.
         */
        int write(long remaining) throws IOException;
    }

    /**
     * Creates the object.
     *
     * @param ready returns whether the stream can take more
     * @param abort ends the stream
     */
    public PacedMessage(
            LargeMessageSender sender,
            LargeMessage message,
            CallContext call,
            BooleanSupplier ready,
            Writer writer,
            Consumer<RpcException> abort) {
        this.sender = sender;
        this.message = message;
        this.call = call;
        this.ready = ready;
        this.writer = writer;
        this.abort = abort;
        this.remaining = message.length();
    }

    /** Begins to send. Call it once. */
    public void start() {
        advance();
    }

    /** Returns the action to run, on any thread, when the stream is ready again. It keeps no sent message alive. */
    public Runnable wakeUp() {
        var current = pause;
        return () -> Objects.requireNonNull(current.get()).complete(false);
    }

    private void advance() {
        // Before the checks, so that no wake-up is lost.
        var next = new CompletableFuture<Boolean>();
        pause.set(next);
        if (call.isCancelled()) {
            message.release();
        } else if (hasSpace()) {
            // A client's reads do not wait behind its watches.
            var owner = "streams of " + call.counted.owner();
            sender.execute(owner, message, TURN_TIMEOUT, call::isCancelled, this::sendPiece, this::fail);
        } else if (polls * POLL_MILLIS >= (ready.getAsBoolean() ? TURN_TIMEOUT : READ_TIMEOUT).toMillis()) {
            fail(new RpcException(StatusCode.UNAVAILABLE, "timed out waiting for the client to read"));
        } else {
            var _ = next.completeOnTimeout(true, POLL_MILLIS, TimeUnit.MILLISECONDS)
                    .whenComplete(UnexpectedErrors.logged((elapsed, failure) -> {
                        polls += Boolean.TRUE.equals(elapsed) ? 1 : 0;
                        advance();
                    }));
        }
    }

    private boolean hasSpace() {
        return ready.getAsBoolean() && call.admits(remaining);
    }

    private void sendPiece() {
        try {
            // Other streams may have taken the memory while this one waited for its turn.
            if (hasSpace()) {
                int bytes = writer.write(remaining);
                call.queued(bytes);
                remaining -= bytes;
                polls = 0;
            }
        } catch (IOException | RuntimeException | LinkageError e) {
            fail(RpcException.of(e));
            return;
        }
        if (remaining > 0) {
            advance();
        } else {
            call.sent(Math.toIntExact(message.length()), 0);
            message.release();
        }
    }

    private void fail(RpcException error) {
        CallContext.logDefect(error);
        abort.accept(LargeMessage.interrupted(error));
        message.release();
    }
}
