// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.http.call.OutputPool;

/** The reservations of one call in the {@link OutputPool}s. Those that wait end with the call. Thread-safe. */
final class Reservations implements ClientCall.ResponseMemory {
    /** A stream that is told that it is ready may have nothing to send any more. */
    private static final long TURN_MILLIS = 1000;

    private final ConnectionMemory.Account memory;
    private final ClientCall call;
    private final int expansion;

    /** Guarded by this. */
    private @Nullable List<CompletableFuture<Runnable>> waiting;

    /** The reservation for the next message of a stream. This guards its changes. */
    private volatile @Nullable Turn turn;

    private record Turn(long bytes, CompletableFuture<Runnable> reserved) {}

    Reservations(ConnectionMemory.Account memory, ClientCall call, int expansion) {
        this.memory = memory;
        this.call = call;
        this.expansion = expansion;
    }

    @Override
    public boolean isPlentiful() {
        return memory.output().isPlentiful() && memory.results().isPlentiful();
    }

    @Override
    public CompletableFuture<Runnable> reserve(long bytes, long resultBytes) {
        if (grantedTurn() != null) {
            // The stream reads the message for which it has waited.
            return CompletableFuture.completedFuture(() -> {});
        }
        // Always in this order: no output waits for the memory of results. An estimate may be far too high, and must
        // not exceed the ceiling, at which results are refused.
        var result =
                reserve(memory.results(), Math.min(resultBytes, memory.results().poolBytes()));
        var both = result.thenCompose(first -> reserveOutput(bytes)
                .whenComplete((second, failure) -> {
                    if (failure != null) {
                        first.run();
                    }
                })
                .<Runnable>thenApply(second -> () -> {
                    first.run();
                    second.run();
                }));
        var receipt = call.receipt();
        if (!both.isDone() && resultBytes == 0 && receipt != null) {
            // A short response that waits for its client must not hold a limit that other clients share. A long one
            // counts until it is sent, or the limit for large reads would end whenever memory is short.
            receipt.release();
        }
        return both;
    }

    /** See {@link OutputPool.Account#prefersPieces}. */
    boolean prefersPieces(long bytes) {
        return memory.output().prefersPieces(bytes);
    }

    /** Reserves the memory for a message of this length. */
    CompletableFuture<Runnable> reserveOutput(long bytes) {
        return reserve(memory.output(), bytes * expansion);
    }

    private CompletableFuture<Runnable> reserve(OutputPool.Account account, long bytes) {
        var reserved = account.reserve(bytes, call.hasManyMessages());
        if (!reserved.isDone()) {
            synchronized (this) {
                waiting = waiting == null ? new ArrayList<>(1) : waiting;
                waiting.removeIf(CompletableFuture::isDone);
                waiting.add(reserved);
            }
            if (call.isCanceled()) {
                reserved.cancel(false);
            }
        }
        return reserved;
    }

    /**
     * Returns whether a stream may send a message of this length. If not, reserves the memory, runs {@code ready} on
     * the event loop when it has it, and keeps it for the stream's next message.
     *
     * @param bytes {@link Long#MAX_VALUE} reserves nothing
     */
    boolean hasRoom(long bytes, Runnable ready) {
        if (bytes == Long.MAX_VALUE) {
            return memory.output().isPlentiful();
        }
        var granted = grantedTurn();
        if ((granted != null && bytes <= granted.bytes)
                || memory.output().hasRoom(bytes * expansion, call.hasManyMessages())) {
            return true;
        }
        if (granted != null) {
            end(granted);
        }
        var next = new Turn(bytes, new CompletableFuture<>());
        synchronized (this) {
            if (turn != null) {
                return false;
            }
            turn = next;
        }
        var _ = reserveOutput(bytes).thenAccept(release -> {
            next.reserved.complete(release);
            memory.later(0, ready);
            memory.later(TURN_MILLIS, () -> end(next));
        });
        return false;
    }

    /** Ends the turn of a stream with this message, which counts by itself now. A short one is not the awaited one. */
    void sent(int length) {
        var granted = grantedTurn();
        if (granted != null && 2L * length >= Math.min(granted.bytes, OutputPool.SMALL_BYTES)) {
            end(granted);
        }
    }

    private @Nullable Turn grantedTurn() {
        var last = turn;
        return last != null && last.reserved.isDone() ? last : null;
    }

    private void end(Turn ended) {
        synchronized (this) {
            if (ended.equals(turn)) {
                turn = null;
            }
        }
        ended.reserved.join().run();
    }

    /** Stops waiting, at the end of the call. */
    void cancel() {
        List<CompletableFuture<Runnable>> left;
        synchronized (this) {
            left = waiting == null ? List.of() : waiting;
            waiting = null;
        }
        left.forEach(reserved -> reserved.cancel(false));
    }
}
