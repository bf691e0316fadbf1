// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.http.call.ResponseBuffers;
import org.kvorum.sockets.UnexpectedErrors;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Sends one long message, piece by piece, and releases it. Each piece waits for its client, and then for its memory.
 * Meanwhile it holds no thread, so a client that does not read delays no other. Each step causes the next one, so only
 * one runs at a time.
 */
public final class PacedMessage {
    /** The length of a piece while memory is short. With its frames, it fits into a network buffer of 64 KiB. */
    public static final int SHORT_PIECE_BYTES = 62 * 1024;

    /** A part that is split is read again for each piece, so it has at most this many. */
    private static final int PIECES_PER_PART_MAX = 16;

    /** The call ends if its client does not read for this long, because the message keeps its revision alive. */
    private static final long READ_TIMEOUT_SECONDS = 60;

    private final LargeMessageSender sender;
    private final LargeMessage message;
    private final CallContext call;
    private final BooleanSupplier ready;
    private final Writer writer;
    private final Outcome outcome;

    private long remaining;
    private boolean splitsParts;

    /** While more than this remains, parts are split however much memory is free. */
    private long splitsAbove = Long.MAX_VALUE;

    /** The encoding of a protocol. */
    @ConsumerType
    public interface Writer {
        /**
         * Reads at most {@code bytesMax} further bytes of the message, and sends them, without waiting for the client.
         * Returns how many it has sent.
         */
        int write(long remaining, int bytesMax);
    }

    /** Receives the end of the message, once, before it is released. */
    @ConsumerType
    public interface Outcome {
        /** Called with {@code null} if the whole message is sent. Otherwise, it must end the call. */
        void ended(@Nullable RpcException error);
    }

    /**
     * Creates the object.
     *
     * @param ready returns whether the transport can take more
     */
    public PacedMessage(
            LargeMessageSender sender,
            LargeMessage message,
            CallContext call,
            BooleanSupplier ready,
            Writer writer,
            Outcome outcome) {
        this.sender = sender;
        this.message = message;
        this.call = call;
        this.ready = ready;
        this.writer = writer;
        this.outcome = outcome;
        this.remaining = message.length();
    }

    /** Returns the outcome for a message of a stream, whose client can resume after an error. */
    public static <S extends CallContext & Interceptor.Stream> Outcome ofStream(S stream, LargeMessage message) {
        CallContext call = stream;
        return error -> {
            if (error == null) {
                call.sent(Math.toIntExact(message.length()));
            } else if (!call.isCancelled()) {
                CallContext.logDefect(error);
                stream.abort(LargeMessage.interrupted(error));
            }
        };
    }

    /** Begins to send. Call it once. */
    public void start() {
        advance();
    }

    /** Like {@link #start}, for a writer that needs no whole fields. While memory is short, long ones are split. */
    public void startSplitting() {
        splitsParts = message.splitsParts();
        var memory = call.reservations;
        if (memory != null && memory.prefersPieces(message.partBytesMax())) {
            splitsAbove = remaining - message.partBytesMax();
        }
        advance();
    }

    private void advance() {
        // Before the checks, so that no wake-up is lost.
        var next = call.pause();
        if (call.isCancelled()) {
            end(RpcException.of(new CancellationException()));
        } else if (ready.getAsBoolean()) {
            execute(this::reserve);
        } else {
            var _ = next.completeOnTimeout(true, READ_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .whenComplete(UnexpectedErrors.logged((elapsed, failure) -> {
                        if (Boolean.TRUE.equals(elapsed)) {
                            end(new RpcException(StatusCode.UNAVAILABLE, "timed out waiting for the client to read"));
                        } else {
                            advance();
                        }
                    }));
        }
    }

    private void execute(Runnable step) {
        sender.execute(call.counted.owner(), step);
    }

    /** Runs on the thread that reads, so that no memory is reserved while other messages have their turn. */
    private void reserve() {
        var memory = call.reservations;
        boolean plentiful = memory == null || (memory.isPlentiful() && remaining <= splitsAbove);
        int bytes = splitsParts && !plentiful
                ? (int) Math.min(remaining, Math.max(SHORT_PIECE_BYTES, message.partBytesMax() / PIECES_PER_PART_MAX))
                : ResponseBuffers.pieceBytes(message, remaining, plentiful ? ResponseBuffers.BYTES : SHORT_PIECE_BYTES);
        var reserved =
                memory == null ? CompletableFuture.<Runnable>completedFuture(() -> {}) : memory.reserveOutput(bytes);
        boolean waits = !reserved.isDone();
        var _ = reserved.whenComplete(UnexpectedErrors.logged((release, failure) -> {
            if (release == null) {
                end(RpcException.of(new CancellationException()));
            } else if (waits) {
                execute(() -> sendPiece(bytes, release));
            } else {
                sendPiece(bytes, release);
            }
        }));
    }

    private void sendPiece(int bytes, Runnable release) {
        try {
            remaining -= call.isCancelled() ? 0 : writer.write(remaining, bytes);
        } catch (RuntimeException | LinkageError | OutOfMemoryError e) {
            // The process survives a lack of direct memory, and nothing else would release the message.
            end(RpcException.of(e));
            return;
        } finally {
            release.run();
        }
        if (remaining > 0) {
            advance();
        } else {
            end(null);
        }
    }

    private void end(@Nullable RpcException error) {
        try {
            outcome.ended(error);
        } finally {
            message.release();
        }
    }
}
