// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.kvorum.bench.h2.Call;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.h2.Payload;

/** Watches on one stream for each connection, and the count of their events. One thread at a time. */
public final class Watches {
    private static final Duration LIMIT = Duration.ofMinutes(10);

    private final List<Responses> streams;
    private final CompletableFuture<Void> broken = new CompletableFuture<>();

    // Belongs to the event loop.
    private CompletableFuture<Long> arrived = new CompletableFuture<>();
    private long awaited = Long.MAX_VALUE;
    private long received;

    /** The watches end with the engine. */
    public Watches(Engine engine) {
        streams = engine.links().all().stream().map(Responses::new).toList();
    }

    /** Requests watches of the keys in turn, from a revision, or from now on if that is 0. */
    public void ofKeys(Keys keys, int count, long revision) {
        create(count, index -> out -> {
            Wire.head(out, 1, Wire.fieldBytes(keys.bytes()) + Wire.numberBytes(revision)); // create_request
            Wire.head(out, 1, keys.bytes());
            keys.write(out, index % keys.count());
            Wire.number(out, 3, revision);
        });
    }

    /** Requests one watch of the whole history of a prefix. */
    public void ofHistory(String prefix) {
        create(1, _ -> out -> {
            Wire.head(out, 1, 2 * Wire.fieldBytes(prefix.length()) + Wire.numberBytes(1));
            Wire.bytes(out, 1, prefix.getBytes(StandardCharsets.US_ASCII));
            Wire.bytes(out, 2, Listing.end(prefix));
            Wire.number(out, 3, 1);
        });
    }

    private void create(int count, IntFunction<Payload> request) {
        for (int number = 0; number < streams.size(); number++) {
            int first = number;
            Responses stream = streams.get(number);
            stream.link
                    .loop()
                    .execute(() -> stream.link.whenUp(connection -> {
                        connection.open(stream, Method.WATCH);
                        for (int index = first; index < count; index += streams.size()) {
                            connection.send(stream, request.apply(index), false);
                        }
                        connection.flush();
                    }));
        }
    }

    /** Waits until the created watches and their events are this many in all. Fails if they are more. */
    public void await(long total) throws IOException, InterruptedException {
        CompletableFuture<Long> count = new CompletableFuture<>();
        streams.getFirst().link.loop().execute(() -> {
            awaited = total;
            arrived = count;
            report();
        });
        Exchange.await(CompletableFuture.anyOf(broken, count), LIMIT, "the events of watches");
        if (count.join() != total) {
            throw new IOException("got " + count.join() + " watches and events instead of " + total);
        }
    }

    private void report() {
        if (received >= awaited) {
            arrived.complete(received);
        }
    }

    private final class Responses extends Call {
        private final Link link;
        private final WireReader response = new WireReader();

        Responses(Link link) {
            this.link = link;
        }

        @Override
        protected void onMessage(ByteBuf in, int offset, int length) {
            response.reset(in, offset, length);
            while (response.next()) {
                if (response.field() == 3 || response.field() == 11) { // created, events
                    received++;
                } else if (response.field() == 4) {
                    broken.completeExceptionally(new IOException("the server has cancelled a watch"));
                }
            }
            if (!broken.isDone()) {
                report();
            }
        }

        @Override
        protected void onClosed(int grpcStatus, String message) {
            broken.completeExceptionally(new IOException("a watch stream has ended: " + message));
        }
    }
}
