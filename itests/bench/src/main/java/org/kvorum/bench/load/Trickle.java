// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.kvorum.bench.h2.Call;
import org.kvorum.bench.h2.GrpcStatus;
import org.kvorum.bench.h2.Http2Connection;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Links;
import org.kvorum.bench.h2.Method;

/**
 * Sends puts to a member at a fixed interval, without waiting for earlier ones, and records their outcomes. A put
 * without a response in time is cancelled.
 *
 * <p>So the resolution of the record is the interval, and a lost request does not prevent a writer from noticing that
 * the cluster accepts writes again.
 */
public final class Trickle implements AutoCloseable {

    private final Links links;
    private final long timeoutNanos;
    private final Keys keys;
    private final Values values;
    private final SplittableRandom random = new SplittableRandom(1);
    private final ArrayDeque<Put> open = new ArrayDeque<>();
    private final List<Sent> sent = new ArrayList<>();

    /** A put that has ended, with times on the clock of {@link Ticks}. */
    public record Outcome(long sent, long ended, boolean ok) {}

    private record Sent(long nanos, CompletableFuture<Outcome> outcome) {}

    private Trickle(Links links, Duration timeout, Keys keys, Values values) {
        this.links = links;
        this.timeoutNanos = timeout.toNanos();
        this.keys = keys;
        this.values = values;
    }

    /** Starts the puts, on one connection. */
    public static Trickle start(
            InetSocketAddress server, Duration interval, Duration timeout, Keys keys, Values values) {
        Trickle trickle = new Trickle(Links.open(List.of(server), 1), timeout, keys, values);
        Link link = trickle.links.all().get(0);
        // It ends with the event loop.
        var unused = link.loop()
                .scheduleAtFixedRate(
                        () -> trickle.tick(link), interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
        return trickle;
    }

    /**
     * Returns the puts that were due before a time in the past, when all of them have ended. Those for which there was
     * no connection have failed.
     */
    public List<Outcome> awaitSentBefore(long nanos) {
        List<Sent> all;
        synchronized (sent) {
            all = List.copyOf(sent);
        }
        return all.stream()
                .filter(put -> put.nanos() < nanos)
                .map(put -> put.outcome().join())
                .toList();
    }

    /** Returns the longest time without a successful put that ends after {@code since}, up to {@code now}. */
    public static long longestGapNanos(List<Long> successes, long since, long now) {
        long longest = 0;
        long last = since;
        for (long success : successes) {
            if (success > since) {
                longest = Math.max(longest, success - last);
            }
            last = success;
        }
        return Math.max(longest, now - last);
    }

    @Override
    public void close() {
        links.close();
    }

    private void tick(Link link) {
        long now = Ticks.nanos();
        while (!open.isEmpty() && (open.element().ended || now - open.element().startedNanos > timeoutNanos)) {
            Put oldest = open.remove();
            if (!oldest.ended) {
                oldest.connection.cancel(oldest);
            }
        }
        Http2Connection connection = link.current();
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        synchronized (sent) {
            sent.add(new Sent(now, outcome));
        }
        if (connection == null) {
            outcome.complete(new Outcome(now, now, false));
        } else {
            Put put = new Put(connection, now, outcome);
            open.add(put);
            connection.unary(put, Method.PUT, out -> {
                PutLoad.write(out, keys, random.nextLong(keys.count()), values, random);
            });
            connection.flush();
        }
    }

    private static final class Put extends Call {
        private final Http2Connection connection;
        private final long startedNanos;
        private final CompletableFuture<Outcome> outcome;
        private boolean ended;

        Put(Http2Connection connection, long startedNanos, CompletableFuture<Outcome> outcome) {
            this.connection = connection;
            this.startedNanos = startedNanos;
            this.outcome = outcome;
        }

        @Override
        protected void onMessage(ByteBuf in, int offset, int length) {
            // only the status that follows is needed
        }

        @Override
        protected void onClosed(int grpcStatus, String message) {
            ended = true;
            outcome.complete(new Outcome(startedNanos, Ticks.nanos(), grpcStatus == GrpcStatus.OK));
        }
    }
}
