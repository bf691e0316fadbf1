// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.kvorum.bench.h2.Call;
import org.kvorum.bench.h2.GrpcStatus;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.h2.Payload;

/** A call with one request, for requests that are too rare to be a {@link Load}. */
public final class Exchange extends Call {

    private final Method asked;
    private final Consumer<WireReader> responses;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private Exchange(Method asked, Consumer<WireReader> responses) {
        this.asked = asked;
        this.responses = responses;
    }

    /**
     * Sends a request. Thread-safe.
     *
     * @param responses reads each response, on the link's loop
     * @return completes on the link's loop; fails with an {@link IOException} if the call fails, or with the exception
     *     of {@code responses}
     */
    public static CompletableFuture<Void> start(
            Link link, Method method, Payload request, Consumer<WireReader> responses) {
        Exchange exchange = new Exchange(method, responses);
        link.loop()
                .execute(() -> link.whenUp(connection -> {
                    connection.unary(exchange, method, request);
                    connection.flush();
                }));
        return exchange.ended;
    }

    /** Repeats a request, a few hundred times a second, until it succeeds or the link is closed. */
    public static CompletableFuture<Void> untilOk(
            Link link, Method method, Payload request, Consumer<WireReader> responses) {
        var later = CompletableFuture.delayedExecutor(3, TimeUnit.MILLISECONDS, link.loop());
        return start(link, method, request, responses)
                .exceptionallyComposeAsync(_ -> untilOk(link, method, request, responses), later);
    }

    /** Waits for a result. A failure is thrown as it is if it is unchecked, and otherwise as an IOException. */
    public static <T> T await(Future<T> result, Duration limit, String what) throws IOException, InterruptedException {
        try {
            return result.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw new IOException(
                    Objects.requireNonNullElse(failed.getCause(), failed).getMessage(), failed);
        } catch (TimeoutException none) {
            throw new IOException(what + ": not done within " + limit.toSeconds() + " s", none);
        }
    }

    @Override
    protected void onMessage(ByteBuf in, int offset, int length) {
        try {
            responses.accept(new WireReader().reset(in, offset, length));
        } catch (RuntimeException wrong) {
            ended.completeExceptionally(wrong);
        }
    }

    @Override
    protected void onClosed(int grpcStatus, String message) {
        if (grpcStatus == GrpcStatus.OK) {
            ended.complete(null);
        } else {
            ended.completeExceptionally(
                    new IOException(asked.path() + ": " + GrpcStatus.name(grpcStatus) + ": " + message));
        }
    }
}
