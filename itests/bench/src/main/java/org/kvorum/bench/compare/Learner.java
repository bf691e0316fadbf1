// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Links;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.h2.Payload;
import org.kvorum.bench.load.Exchange;
import org.kvorum.bench.load.Ticks;
import org.kvorum.bench.load.Wire;
import org.kvorum.bench.load.WireReader;

/** A learner that joins a cluster for a measurement. */
final class Learner implements AutoCloseable {

    private static final Duration ANSWER_LIMIT = Duration.ofMinutes(1);

    private static final long POLL_MILLIS = 50;
    private static final int APPLIED_INDEX = 7;

    private final Link leader;
    private final long id;
    private final ServerProcess process;
    private final Links links;
    private final CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();

    /** Adds the learner and starts it, with its files in {@code directory}. */
    Learner(Cluster cluster, Link leader, Path directory, Duration limit) throws IOException, InterruptedException {
        this.leader = leader;
        Seat ports = Seat.free(1, Ticks.nanos()).get(0);
        Seat seat = new Seat("learner", ports.clientPort(), ports.peerPort());
        Payload add = out -> {
            Wire.bytes(out, 1, seat.peerUrl().getBytes(StandardCharsets.US_ASCII));
            Wire.number(out, 2, 1); // isLearner
        };
        id = ask(
                Method.MEMBER_ADD,
                add,
                added -> added.find(2) ? added.enter(added).findNumber(1) : 0);
        long index = ask(Method.STATUS, out -> {}, status -> status.findNumber(APPLIED_INDEX));
        process = cluster.join(seat, directory);
        caughtUp.completeOnTimeout(false, limit.toSeconds(), TimeUnit.SECONDS);
        links = Links.open(List.of(process.address()), 1, 1);
        var unused = process.ended().thenAccept(message -> caughtUp.completeExceptionally(new IOException(message)));
        poll(links.all().get(0), index);
    }

    private long ask(Method method, Payload request, ToLongFunction<WireReader> reader)
            throws IOException, InterruptedException {
        AtomicLong result = new AtomicLong();
        Exchange.await(
                Exchange.start(leader, method, request, response -> result.set(reader.applyAsLong(response))),
                ANSWER_LIMIT,
                method.path());
        return result.get();
    }

    /**
     * Asks for the status until the index is reached. A member that starts may refuse, so failures are repeated too.
     */
    private void poll(Link link, long index) {
        // After a snapshot, an etcd member may not serve clients until it has applied one more entry.
        var unusedPut = Exchange.start(leader, Method.PUT, out -> Wire.bytes(out, 1, new byte[] {'~'}), put -> {});
        var unused = Exchange.start(link, Method.STATUS, out -> {}, status -> {
                    if (status.findNumber(APPLIED_INDEX) >= index) {
                        caughtUp.complete(true);
                    }
                })
                .whenComplete((done, refused) -> {
                    if (!caughtUp.isDone() && !link.loop().isShuttingDown()) {
                        var unusedTimer =
                                link.loop().schedule(() -> poll(link, index), POLL_MILLIS, TimeUnit.MILLISECONDS);
                    }
                });
    }

    /**
     * Completes with whether it has applied, within the limit, all that the leader had applied when it was added. Fails
     * if its process ends.
     */
    CompletableFuture<Boolean> caughtUp() {
        return caughtUp;
    }

    ServerProcess process() {
        return process;
    }

    /** Kills the learner and removes it from the cluster. */
    void leave() throws IOException, InterruptedException {
        process.kill();
        ask(Method.MEMBER_REMOVE, out -> Wire.number(out, 1, id), removed -> 0);
    }

    @Override
    public void close() {
        links.close();
        process.close();
    }
}
