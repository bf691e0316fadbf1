// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.http.call.ResponseBuffers;
import org.kvorum.http.call.ServerErrors;
import org.kvorum.sockets.UnexpectedErrors;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Sends long messages. All of them share one memory budget. If it is used up, messages wait, and are rejected after a
 * while. No owner can use the whole budget. Thread-safe.
 */
public final class LargeMessageSender implements AutoCloseable {
    /** Shorter messages are sent in one piece if there is enough memory, because that is faster. */
    static final int WHOLE_BYTES_MAX = 1 << 20;

    /** The memory for a streamed message in addition to its parts, mostly for buffers of the transport. */
    private static final long STREAM_BYTES = 2L << 20;

    private static final int THREADS_MIN = 4;
    private static final int THREADS_MAX = 64;
    private static final int WAITING_MAX = 10_000;
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    /** The buffers for all long messages, also for those of streams. */
    final ResponseBuffers buffers;

    private final ServerErrors errors;
    private final Duration waitMax;
    private final int kibibytes;
    private final Semaphore free;
    private final SharedThreads threads;

    /** Limits how many responses are produced at the same time, to keep processors free for short requests. */
    private final Semaphore producers =
            new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), true);

    /** The receiver of a long message. */
    @ConsumerType
    public interface Sink {
        /**
         * Returns the name under which the message competes with others for the budget: the client, and the kind of
         * keys.
         */
        String owner();

        /** Returns whether the client has canceled the call. */
        boolean isCancelled();

        /**
         * Sends the message with {@linkplain #backpressure backpressure}. Blocks until the whole message is sent. Must
         * not throw.
         */
        void stream(LargeMessage message);

        /** Ends the call with an error. */
        void fail(RpcException error);
    }

    /** Creates the budget. */
    public LargeMessageSender(long bytesMax, ServerErrors errors) {
        this(bytesMax, errors, WAIT_MAX, null);
    }

    /**
     * Creates the budget. Messages that are not sent after {@code waitMax} are rejected.
     *
     * @param executor produces the messages, as in a simulation; {@code null} for threads of its own
     */
    public LargeMessageSender(long bytesMax, ServerErrors errors, Duration waitMax, @Nullable Executor executor) {
        this.buffers = new ResponseBuffers(bytesMax);
        this.errors = errors;
        this.waitMax = waitMax;
        this.kibibytes = Math.max(kibibytes(STREAM_BYTES), kibibytes(bytesMax));
        this.free = new Semaphore(kibibytes, true);
        int count = (int) Math.max(THREADS_MIN, Math.min(THREADS_MAX, bytesMax / STREAM_BYTES));
        this.threads = new SharedThreads("long-answer", count, kibibytes, WAITING_MAX, executor);
    }

    /** Reserves memory for a message of up to {@link #WHOLE_BYTES_MAX}. Returns whether there was enough. */
    boolean reserve(long bytes) {
        return free.tryAcquire(kibibytes(bytes));
    }

    /** Releases reserved memory. */
    void free(long bytes) {
        free.release(kibibytes(bytes));
    }

    /**
     * Returns the backpressure for {@link Sink#stream}.
     *
     * @param ready returns whether the connection can take more
     */
    public Backpressure backpressure(BooleanSupplier ready, RpcContext call) {
        var backpressure =
                new Backpressure(producers, () -> threads.isContended() || free.hasQueuedThreads(), ready, call);
        call.onCancel(backpressure::wake);
        return backpressure;
    }

    /** Sends a message of any length while it is produced, on another thread. */
    public void stream(LargeMessage message, Sink sink) {
        if (message.length() > Integer.MAX_VALUE) {
            message.release();
            sink.fail(new RpcException(
                    StatusCode.RESOURCE_EXHAUSTED,
                    "trying to send message larger than max (" + message.length() + " vs. " + Integer.MAX_VALUE
                            + "): paginate with a limit"));
            return;
        }
        execute(sink.owner(), message, waitMax, sink::isCancelled, () -> send(message, sink), sink::fail);
    }

    /** Runs a job that reads the message, when there is a thread and memory. Otherwise releases the message. */
    void execute(
            String owner,
            LargeMessage message,
            Duration turnTimeout,
            BooleanSupplier cancelled,
            Runnable job,
            Consumer<RpcException> rejected) {
        // Decides between sending and rejecting: only one of them can complete it.
        var begun = new CompletableFuture<Void>();
        var _ = begun.whenComplete(UnexpectedErrors.logged((sent, reason) -> {
            if (reason != null) {
                message.release();
                rejected.accept(reason instanceof RpcException refusal ? refusal : errors.noMemoryForLargeResponses());
            }
        }));
        // A single part may be larger than the budget. It is sent when no other message is.
        int needed = Math.min(kibibytes, kibibytes(STREAM_BYTES + 2 * message.partBytesMax()));
        if (threads.execute(owner, needed, () -> runWithinBudget(job, cancelled, begun, needed))) {
            begun.orTimeout(turnTimeout.toNanos(), TimeUnit.NANOSECONDS);
        } else {
            begun.completeExceptionally(errors.noMemoryForLargeResponses());
        }
    }

    private void runWithinBudget(Runnable job, BooleanSupplier cancelled, CompletableFuture<Void> begun, int needed) {
        try {
            // A message that waits long lets the others pass from time to time.
            do {
                if (begun.isDone() || cancelled.getAsBoolean()) {
                    begun.completeExceptionally(errors.noMemoryForLargeResponses());
                    return;
                }
            } while (!free.tryAcquire(needed, waitMax.toNanos() / 3, TimeUnit.NANOSECONDS));
            try {
                producers.acquire();
                try {
                    if (begun.complete(null)) {
                        job.run();
                    }
                } finally {
                    producers.release();
                }
            } finally {
                free.release(needed);
            }
        } catch (InterruptedException e) {
            begun.completeExceptionally(errors.stopped());
        }
    }

    private static void send(LargeMessage message, Sink sink) {
        try {
            if (!sink.isCancelled()) {
                sink.stream(message);
            }
        } finally {
            message.release();
        }
    }

    private static int kibibytes(long bytes) {
        return (int) Math.min(Integer.MAX_VALUE, (bytes >> 10) + 1);
    }

    @Override
    public void close() {
        threads.close();
    }
}
